package io.holdfast.chaos.awkward;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.testing.EmbeddedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The Java client, which sends and reads batches, and gets the records of a queue group one by one. */
final class JavaDoor implements Door {
    private final HoldfastClient client;

    JavaDoor(EmbeddedNode node) {
        client = node.connect();
    }

    static ProducerRecord record(String topic, Content content) {
        return new ProducerRecord(
                topic,
                0,
                Content.bytes(content.key()),
                Content.bytes(content.value()),
                content.headers().stream()
                        .map(header -> new RecordHeader(header.name(), Content.bytes(header.value())))
                        .toList(),
                content.timestampMs());
    }

    static Content content(byte[] key, byte[] value, List<RecordHeader> headers, long timestampMs) {
        return new Content(
                Content.hex(key),
                Content.hex(value),
                headers.stream()
                        .map(header -> new Content.Attribute(header.name(), Content.hex(header.value())))
                        .toList(),
                timestampMs);
    }

    private static Content content(ReceivedRecord record) {
        return content(record.key(), record.value(), record.headers(), record.timestampMs());
    }

    @Override
    public void write(String topic, List<Content> records) {
        try (Producer producer = client.newProducer()) {
            records.stream()
                    .map(one -> producer.send(record(topic, one)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Override
    public Map<String, Reading> readings() {
        return Map.of("Java reader", (count, topic) -> read(topic), "Java queue consumer", this::lease);
    }

    List<Content> read(String topic) {
        List<Content> records = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> records.add(content(record)));
        }
        return records;
    }

    private List<Content> lease(int count, String topic) {
        List<Content> records = new ArrayList<>();
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.builder(topic, "java")
                .createWith(QueueGroupConfig.builder()
                        .lease(RunningCluster.PATIENCE)
                        .build())
                .build())) {
            while (records.size() < count) {
                QueueDelivery delivery = consumer.poll(RunningCluster.PATIENCE);
                records.add(content(delivery.record()));
                delivery.accept();
            }
        }
        return records;
    }

    @Override
    public void close() {
        client.close();
    }
}
