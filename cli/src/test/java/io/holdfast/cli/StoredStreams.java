package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.StreamConsumerConfig;
import io.holdfast.client.Streams;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.List;

/** A stream with removed records and a consumer, for the fixtures from level 3 on. */
record StoredStreams(HoldfastClient client) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    void write(String topic) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder().partitions(1).subjects(List.of(topic + ".>")).stream(
                                        StreamConfig.builder()
                                                .subjectRecordsMax(1)
                                                .build())
                                .build());
        client.queueGroups()
                .create(
                        topic,
                        "c",
                        QueueGroupConfig.builder()
                                .start(Position.earliest())
                                .streamConsumer(StreamConsumerConfig.builder().build())
                                .build());
        List.of("a", "b", "c", "d").forEach(key -> append(topic, key, Streams.NO_RECORD));
        append(topic, "b", 1);
        client.streams().delete(topic, 2);
        assertThat(acceptNext(topic)).isZero();
    }

    void assertKept(String topic) {
        assertThat(client.streams().last(topic, topic + ".c")).isEmpty();
        assertThat(client.streams().last(topic, topic + ".b").orElseThrow().offset())
                .isEqualTo(4);
        assertThat(acceptNext(topic)).isEqualTo(3);
        append(topic, "a", 0);
        assertThat(client.streams().describe(topic))
                .extracting("records", "subjects", "firstOffset")
                .containsExactly(3L, 3L, 3L);
    }

    private void append(String topic, String key, long last) {
        client.streams().appendIf(ProducerRecord.of(topic, null, new byte[1]).withSubject(topic + "." + key), last);
    }

    private long acceptNext(String topic) {
        try (QueueConsumer consumer =
                client.newQueueConsumer(QueueSettings.builder(topic, "c").build())) {
            var delivery = consumer.poll(PATIENCE);
            delivery.accept().join();
            return delivery.record().offset();
        }
    }
}
