package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * From level 4 on: records that wait for a full queue, in a topic whose name is a subject of another topic. One of them is scheduled. All
 * names begin with the prefix.
 */
record StoredRelayTerms(HoldfastClient client, String prefix) {
    void write() {
        createTopic("owner", name("guest"));
        createTopic("guest", name("own"));
        client.exchanges()
                .declare(QueueDeclaration.of(name("full"))
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        client.exchanges().bind(Binding.toQueue("amq.topic", name("full"), name("#")));
        client.exchanges().publish(ExchangeMessage.of("", name("full"), "in the way"));
        try (Producer producer = client.newProducer()) {
            producer.send(record("without a subject")).join();
            producer.send(record("waiting").withSubject(name("own"))).join();
            producer.send(record("scheduled")
                            .withSubject(name("own"))
                            .withDeliverAt(Instant.now().plus(Duration.ofDays(360))))
                    .join();
        }
    }

    private void createTopic(String topic, String subject) {
        client.topics()
                .create(
                        name(topic),
                        TopicConfig.builder().partitions(1).subjects(subject).build());
    }

    private ProducerRecord record(String text) {
        return ProducerRecord.of(name("guest"), null, text.getBytes(UTF_8));
    }

    void assertOnlyItsSubjectsArrive(FixtureAge age) {
        List<String> expected = new ArrayList<>(List.of("in the way", "waiting"));
        if (age == FixtureAge.TEN_YEARS) {
            expected.add("scheduled");
        }
        QueueLeases full = client.queueLeases(name("full"), "declared", "worker");
        for (String next : expected) {
            assertThat(full.poll(1, Duration.ofSeconds(30), Duration.ofHours(1)))
                    .map(leased -> new String(leased.record().value(), UTF_8))
                    .containsExactly(next);
        }
    }

    private String name(String rest) {
        return prefix + "." + rest;
    }
}
