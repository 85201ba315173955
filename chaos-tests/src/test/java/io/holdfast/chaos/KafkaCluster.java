package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A healthy cluster that also speaks Kafka's protocol, and Kafka's Java clients for it. */
abstract class KafkaCluster extends HealthyCluster {
    static final Duration POLL = Duration.ofMillis(200);

    /** To be called before all tests of the class. */
    static void shareForKafka(int nodes, List<String> settings) throws IOException {
        List<String> all = new ArrayList<>(settings);
        all.add(RunningCluster.KAFKA);
        cluster = EmbeddedCluster.startWith(nodes, all);
        client = cluster.connect();
    }

    /** Settings of a client, with the addresses of the cluster. */
    static Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("bootstrap.servers", cluster.kafkaAddresses());
        return all;
    }

    static KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(settings(more), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        return new KafkaConsumer<>(settings(more), new StringDeserializer(), new StringDeserializer());
    }

    /** @param mode {@code implicit} or {@code explicit}: how the consumer acknowledges records */
    static KafkaShareConsumer<String, String> shareConsumer(String group, String mode) {
        return new KafkaShareConsumer<>(
                settings(Map.of("group.id", group, "share.acknowledgement.mode", mode)),
                new StringDeserializer(),
                new StringDeserializer());
    }

    static ConsumerGroupDescription describe(Admin admin, String group) {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .get(group);
    }

    /** Publishes {@link #values}. */
    static void send(String topic, int records) throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", "lz4"))) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, "key-" + i, "value-" + i)));
            }
            for (Future<RecordMetadata> one : sent) {
                assertThat(one.get().offset()).isNotNegative();
            }
        }
    }

    static List<String> values(int records) {
        return IntStream.range(0, records).mapToObj(i -> "value-" + i).toList();
    }

    /** Reads until there are that many records. */
    static List<String> poll(KafkaConsumer<String, String> consumer, int records) {
        List<String> values = new ArrayList<>();
        TestCluster.await(records + " records", TestCluster.PATIENCE, () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                values.add(record.value());
            }
            return values.size() >= records;
        });
        return values;
    }
}
