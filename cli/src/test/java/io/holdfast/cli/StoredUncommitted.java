package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.record.RecordHeader;
import java.time.Duration;
import java.util.List;

/** A stream with message ids, in which an open transaction is to replace a committed record. For the fixtures from level 4 on. */
record StoredUncommitted(HoldfastClient client) {
    void write(String topic) {
        write(topic, StreamConfig.builder().subjectRecordsMax(1), record(topic, "open"));
    }

    /** The open transaction replaces the record by a rollup. */
    void writeRollup(String topic) {
        List<RecordHeader> rollup = List.of(new RecordHeader("holdfast-rollup", "subject".getBytes(UTF_8)));
        write(
                topic,
                StreamConfig.builder().subjectRecordsMax(1).allowRollup(true),
                new ProducerRecord(topic, null, null, new byte[1], rollup, System.currentTimeMillis())
                        .withSubject(topic + ".a"));
    }

    private void write(String topic, StreamConfig.Builder stream, ProducerRecord open) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .dedupWindow(Duration.ofDays(1))
                                .subjects(List.of(topic + ".>"))
                                .stream(stream.build())
                                .build());
        Producer producer = client.newTransactionalProducer(
                new TransactionSettings(topic, Duration.ofMinutes(15)), ProducerSettings.DEFAULT);
        Transaction first = producer.beginTransaction();
        first.send(record(topic, "committed"));
        first.commit();
        producer.beginTransaction().send(open).join();
    }

    void assertKept(String topic) {
        assertHasOnly(topic, "committed");
        try (Producer fencing = client.newTransactionalProducer(topic);
                Transaction empty = fencing.beginTransaction();
                Producer producer = client.newProducer()) {
            empty.commit();
            assertThat(producer.send(record(topic, "open")).join().duplicate()).isFalse();
        }
        assertHasOnly(topic, "open");
    }

    private void assertHasOnly(String topic, String value) {
        assertThat(client.streams().last(topic, topic + ".a").orElseThrow().value())
                .asString(UTF_8)
                .isEqualTo(value);
        assertThat(client.streams().describe(topic).records()).isOne();
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8))
                .withSubject(topic + ".a")
                .withMessageId(value);
    }
}
