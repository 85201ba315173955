package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;

/** From level 5 on: a topic of Pulsar whose name in Holdfast ends with a digest, with a producer's batch for its subscription. */
record StoredPulsarTopic(String host, String prefix) {
    private static final String NAMESPACE = "shop/eu";

    void write() throws IOException {
        try (PulsarWire pulsar = new PulsarWire(host)) {
            pulsar.subscribe(name(), 0);
            pulsar.sendBatch(name(), List.of("first", "second"));
        }
    }

    void assertKept() throws IOException {
        try (PulsarWire pulsar = new PulsarWire(host)) {
            assertThat(pulsar.topics(NAMESPACE)).contains(name());
            pulsar.subscribe(name(), 0);
            assertThat(pulsar.receive(0).hasNumMessagesInBatch())
                    .as("the first message of a producer's batch arrives as a batch")
                    .isTrue();
        }
    }

    private String name() {
        return "persistent://" + NAMESPACE + "/" + prefix + "p".repeat(230);
    }
}
