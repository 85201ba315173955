package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * What Kafka's consumers need of {@link StoredState}, from level 3 on. The topic "audits" has timestamps that are out of order, and keeps
 * its records for the classic group "auditors", which has joined and never committed.
 */
record StoredKafkaReaders(HoldfastClient client, String kafka) {
    private static final TopicPartition AUDITS = new TopicPartition("audits", 0);
    private static final TopicConfig BY_INTEREST = TopicConfig.builder()
            .partitions(1)
            .settled(SettledRetention.INTEREST)
            .build();

    void write() {
        client.topics().create("audits", BY_INTEREST);
        try (KafkaConsumer<String, String> member = consumer()) {
            member.subscribe(List.of("audits"));
            while (member.assignment().isEmpty()) {
                member.poll(Duration.ofMillis(100));
            }
        }
        send("audits", 100, 300, 200);
    }

    void assertKept() {
        client.topics().create("unwanted", BY_INTEREST);
        client.consumerGroups().create("fast", ConsumerGroupConfig.builder().build());
        for (String topic : List.of("audits", "unwanted")) {
            send(topic, 400);
            client.consumerGroups().seek("fast", List.of(new SeekTarget(topic, 0, Position.latest(), "")));
        }
        while (client.topics().offsets("unwanted", Position.earliest()).get(0) == 0) {
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }

        try (KafkaConsumer<String, String> reader = consumer()) {
            assertThat(reader.offsetsForTimes(Map.of(AUDITS, 200L)).get(AUDITS).offset())
                    .isEqualTo(1);
        }
    }

    /** For each level. Below level 3, the node must index the records first. */
    void assertFindsOrdersByTime() {
        TopicPartition orders = new TopicPartition("orders", 0);
        try (KafkaConsumer<String, String> reader = consumer()) {
            assertThat(reader.offsetsForTimes(Map.of(orders, Long.MAX_VALUE))).containsEntry(orders, null);
            assertThat(reader.offsetsForTimes(Map.of(orders, 1L)).get(orders).offset())
                    .isZero();
        }
    }

    private void send(String topic, long... times) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka), new StringSerializer(), new StringSerializer())) {
            for (long time : times) {
                producer.send(new ProducerRecord<>(topic, 0, time, "key", "value"));
            }
        }
    }

    private KafkaConsumer<String, String> consumer() {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", kafka, "group.id", "auditors", "enable.auto.commit", "false"),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
