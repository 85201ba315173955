package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.POLL;
import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static io.holdfast.chaos.workload.MatrixWorkload.TOPIC;
import static io.holdfast.chaos.workload.MatrixWorkload.topicOf;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.MatrixPublisher.Traffic;
import io.holdfast.record.HeaderNames;
import java.io.IOException;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java clients in the matrix. They find the leaders themselves, so they ignore the chosen node. */
final class KafkaMatrixClients {
    private final Map<String, Object> settings;

    KafkaMatrixClients(Environment environment) throws IOException {
        settings = KafkaWorkload.connection(environment, null);
        settings.put("delivery.timeout.ms", (int) TIMEOUT.toMillis());
        settings.put("max.block.ms", TIMEOUT.toMillis());
        settings.put("group.id", "matrix-log");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
    }

    void produce(int node, Traffic traffic) throws Exception {
        var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            traffic.sendWith((subject, value) -> {
                var record = new ProducerRecord<byte[], byte[]>(topicOf(subject), value.getBytes(US_ASCII));
                record.headers().add(HeaderNames.SUBJECT, subject.getBytes(US_ASCII));
                producer.send(record).get();
            });
        } finally {
            producer.close(POLL);
        }
    }

    /** Reads the log from its committed offsets. */
    MatrixDestination consumer() {
        return new MatrixDestination() {
            @Override
            public void create(int node) {
                // The topic is the destination.
            }

            @Override
            public void receive(int node, Inbox inbox) {
                var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                try {
                    consumer.assign(IntStream.range(0, MatrixWorkload.PARTITIONS)
                            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                            .toList());
                    while (inbox.wantsMore()) {
                        consumer.poll(POLL).forEach(record -> inbox.add(Workload.number(record.value())));
                    }
                    consumer.commitSync(TIMEOUT);
                } finally {
                    consumer.close(CloseOptions.timeout(POLL));
                }
            }
        };
    }
}
