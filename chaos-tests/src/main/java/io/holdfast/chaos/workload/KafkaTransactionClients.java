package io.holdfast.chaos.workload;

import io.holdfast.chaos.history.Event.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** The clients of {@link TransactionWorkload} that use Kafka's protocol. */
final class KafkaTransactionClients {
    private static final Duration CLOSE = Duration.ofSeconds(1);

    private KafkaTransactionClients() {}

    private static Map<String, Object> settings(Map<String, Object> connection, Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(connection);
        all.putAll(more);
        return all;
    }

    /** Commits or aborts. After any failure, a new producer takes the id over, because Kafka's errors do not say what was applied. */
    static final class Writer implements Workload.Step {
        private final TransactionWorkload workload;
        private final Map<String, Object> settings;
        private long process;
        private @Nullable KafkaProducer<byte[], byte[]> producer;

        Writer(TransactionWorkload workload, Map<String, Object> connection) {
            this.workload = workload;
            int timeoutMs = (int) TransactionWorkload.TIMEOUT.toMillis();
            settings = settings(
                    connection,
                    Map.of(
                            "transactional.id",
                            "kafka-writer",
                            "transaction.timeout.ms",
                            timeoutMs,
                            "delivery.timeout.ms",
                            timeoutMs,
                            "max.block.ms",
                            timeoutMs));
        }

        @Override
        public void take(Random random) {
            try {
                KafkaProducer<byte[], byte[]> current = producer;
                if (current == null) {
                    current = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                    producer = current;
                    process = workload.history().newProcess();
                    current.initTransactions();
                }
                transact(current, random);
            } catch (KafkaException | IllegalStateException e) {
                close();
            }
            Workload.pause(TransactionWriter.PAUSE_MS);
        }

        private void transact(KafkaProducer<byte[], byte[]> by, Random random) {
            long began = System.nanoTime();
            by.beginTransaction();
            List<Long> values = new ArrayList<>();
            for (int i = random.nextInt(TransactionWriter.RECORDS_MAX); i >= 0; i--) {
                long value = workload.nextValue();
                values.add(value);
                by.send(new ProducerRecord<>(
                        TransactionWorkload.TOPIC,
                        random.nextInt(TransactionWorkload.PARTITIONS),
                        null,
                        Workload.value(value, 0, random)));
            }
            if (random.nextInt(TransactionWriter.ABORT_ONE_IN) == 0) {
                if (random.nextBoolean()) {
                    by.flush();
                }
                by.abortTransaction();
                return;
            }
            workload.history().invoke(process, "txn-commit", values, Map.of("node", "kafka"));
            try {
                by.commitTransaction();
            } catch (KafkaException | IllegalStateException e) {
                workload.history().complete(process, Type.INFO, "txn-commit", values, Workload.error(e));
                throw e;
            }
            workload.history().complete(process, Type.OK, "txn-commit", values, Map.of("node", "kafka"));
            values.forEach(value -> workload.succeeded(began));
        }

        @Override
        public void close() {
            if (producer != null) {
                producer.close(Duration.ZERO); // as if it were killed: the next producer ends its transaction
                producer = null;
            }
        }
    }

    /** Follows all partitions with {@code read_committed}. */
    static final class Reader implements Workload.Step {
        private static final Duration POLL = Duration.ofMillis(100);

        private final TransactionWorkload workload;
        private final long process;
        private final KafkaConsumer<byte[], byte[]> consumer;

        Reader(TransactionWorkload workload, Map<String, Object> connection) {
            this.workload = workload;
            process = workload.history().newProcess();
            consumer = new KafkaConsumer<>(
                    settings(connection, Map.of("isolation.level", "read_committed", "auto.offset.reset", "none")),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer());
            List<TopicPartition> all = IntStream.range(0, TransactionWorkload.PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TransactionWorkload.TOPIC, partition))
                    .toList();
            consumer.assign(all);
            all.forEach(partition -> consumer.seek(partition, 0));
        }

        @Override
        public void take(Random random) {
            List<List<Long>> records = new ArrayList<>();
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                records.add(List.of((long) record.partition(), record.offset(), Workload.number(record.value())));
            }
            TransactionReads.note(workload.history(), process, records, Map.of("node", "kafka"));
        }

        @Override
        public void close() {
            try {
                consumer.close(CloseOptions.timeout(CLOSE));
            } catch (InterruptException e) {
                // The run was given up.
            }
        }
    }
}
