package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records that wait in their topic for a full queue, written in two parts: one for a checkpoint, and one for the log after it. */
record StoredRelay(HoldfastClient client) {
    void writeFirst() {
        client.topics()
                .create(
                        "ticks",
                        TopicConfig.builder().subjects(List.of("tick.>")).build());
        client.exchanges()
                .declare(QueueDeclaration.of("narrow")
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        client.exchanges().bind(Binding.toQueue("amq.topic", "narrow", "tick.#"));
        client.subjects().publish(Message.of("tick.a", "queued")).join();
        write("in the checkpoint");
    }

    void writeSecond() {
        write("in the log");
    }

    void replaceSubjects() {
        client.topics().update("ticks", config -> config.subjects("tock.>"));
    }

    private void write(String text) {
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("ticks", null, text.getBytes(UTF_8)).withSubject("tick.a"))
                    .join();
        }
    }

    void assertAllArrive() {
        QueueLeases leases = client.queueLeases("narrow", "declared", "worker");
        Set<String> arrived = new HashSet<>();
        while (arrived.size() < 3) {
            List<QueueLeases.Leased> next = leases.poll(1, Duration.ofSeconds(30), Duration.ofHours(1));
            assertThat(next).as("the record after %s", arrived).hasSize(1);
            arrived.add(new String(next.get(0).record().value(), UTF_8));
        }
        assertThat(arrived).containsExactlyInAnyOrder("queued", "in the checkpoint", "in the log");
    }
}
