package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.io.UncheckedIOException;

/** From level 4 on: a queue group whose partitions a client of Pulsar has included and excluded. */
record StoredExclusions(HoldfastClient client, String topic) {
    void write() {
        client.topics().create(topic, 3, 1);
        String address = client.cluster().describe().nodes().get(0).address();
        try (PulsarWire pulsar = new PulsarWire(HostAndPort.fromString(address).getHost())) {
            pulsar.subscribe(topic + "-partition-0", 0);
            pulsar.subscribe(topic + "-partition-1", 1);
            pulsar.unsubscribe(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertStored() {
        assertThat(client.queueGroups().get(topic, "workers").config().excludedPartitions())
                .containsExactly(0, 2);
    }
}
