package io.holdfast.chaos.awkward;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.testing.EmbeddedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java clients. */
final class KafkaDoor implements Door {
    private static final Duration POLL = Duration.ofMillis(100);

    private final String address;
    private final KafkaProducer<byte[], byte[]> producer;

    KafkaDoor(EmbeddedNode node) {
        address = node.kafkaAddress();
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public boolean takesTime(long timestampMs) {
        return timestampMs >= 0;
    }

    @Override
    public void write(String topic, List<Content> records) throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (Content content : records) {
            List<Header> headers = content.headers().stream()
                    .<Header>map(header -> new RecordHeader(header.name(), Content.bytes(header.value())))
                    .toList();
            sent.add(producer.send(new ProducerRecord<>(
                    topic,
                    0,
                    content.timestampMs(),
                    Content.bytes(content.key()),
                    Content.bytes(content.value()),
                    headers)));
        }
        for (Future<RecordMetadata> one : sent) {
            one.get();
        }
    }

    @Override
    public Map<String, Reading> readings() {
        return Map.of("Kafka consumer", this::consume, "Kafka share consumer", this::share);
    }

    private List<Content> consume(int count, String topic) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return poll(count, () -> consumer.poll(POLL));
        }
    }

    /** The test has created the queue group {@code kafka}, which starts at the first record. */
    private List<Content> share(int count, String topic) {
        try (KafkaShareConsumer<byte[], byte[]> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", address, "group.id", "kafka", "fetch.max.wait.ms", 10),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            return poll(count, () -> consumer.poll(POLL));
        }
    }

    private static List<Content> poll(int count, Supplier<ConsumerRecords<byte[], byte[]>> next) {
        List<Content> records = new ArrayList<>();
        RunningCluster.await(count + " records", RunningCluster.PATIENCE, () -> {
            next.get().forEach(record -> records.add(content(record)));
            return records.size() >= count;
        });
        return records;
    }

    private static Content content(ConsumerRecord<byte[], byte[]> record) {
        return new Content(
                Content.hex(record.key()),
                Content.hex(record.value()),
                Arrays.stream(record.headers().toArray())
                        .map(header -> new Content.Attribute(header.key(), Content.hex(header.value())))
                        .toList(),
                record.timestamp());
    }

    @Override
    public void close() {
        producer.close();
    }
}
