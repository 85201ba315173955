package io.holdfast.bench.peer;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import tools.jackson.databind.ObjectMapper;

/**
 * One producer of Kafka's client, with its default settings, commits one transaction after the other: see bench/transactions.sh. Arguments
 * are KEY=VALUE: servers, pids, workloads (RECORDSxPARTITIONS, with spaces between them), warm (seconds for all workloads together), lead
 * (seconds before each measurement), seconds, out (a file name, with {} for the workload).
 */
final class TransactionLoad {
    private static final int RECORD_BYTES = 100;
    private static final int WARM_PASSES = 2;
    private static final Duration READ_PATIENCE = Duration.ofMinutes(2);

    private final KafkaProducer<byte[], byte[]> producer;
    private final ServerTime servers;
    private final byte[] value = new byte[RECORD_BYTES];
    private final Map<Integer, Long> committedByPartitions = new HashMap<>();
    private long sent;

    /** Workloads with the same number of partitions share a topic. */
    private record Workload(int records, int partitions) {
        static Workload parse(String name) {
            if (!name.matches("[1-9]\\d{0,6}x[1-9]\\d{0,3}")) {
                throw new IllegalArgumentException("a workload is RECORDSxPARTITIONS, such as 100x16, not " + name);
            }
            String[] parts = name.split("x");
            return new Workload(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
        }

        @Override
        public String toString() {
            return records + "x" + partitions;
        }
    }

    /** The times are those of whole transactions, from their begin until the commit returns. */
    record Result(
            int records,
            int partitions,
            long commits,
            double commitsPerSecond,
            double p50Ms,
            double p99Ms,
            double serverCpuMsPerCommit) {}

    private TransactionLoad(KafkaProducer<byte[], byte[]> producer, ServerTime servers) {
        this.producer = producer;
        this.servers = servers;
        new Random(7).nextBytes(value);
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        String servers = given.get("servers");
        List<Workload> workloads = Arrays.stream(given.get("workloads").trim().split(" +"))
                .map(Workload::parse)
                .toList();
        try (KafkaTarget target = new KafkaTarget(servers, Map.of(), Map.of())) {
            for (int partitions :
                    new TreeSet<>(workloads.stream().map(Workload::partitions).toList())) {
                target.createTopic(topic(partitions), partitions, 3);
            }
        }
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", "bench"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            TransactionLoad load = new TransactionLoad(producer, new ServerTime(given.get("pids")));
            load.warmUp(workloads, seconds(given.get("warm")));
            for (Workload workload : workloads) {
                load.commitFor(workload, seconds(given.get("lead")));
                Result result = load.commitFor(workload, seconds(given.get("seconds")));
                System.out.println(result);
                new ObjectMapper()
                        .writeValue(
                                Path.of(given.get("out").replace("{}", workload.toString()))
                                        .toFile(),
                                result);
            }
            load.committedByPartitions.forEach((partitions, committed) -> check(servers, partitions, committed));
        }
    }

    private static Duration seconds(String text) {
        return Duration.ofSeconds(Long.parseLong(text));
    }

    private static String topic(int partitions) {
        return "transactions" + partitions;
    }

    /** Also aborts a transaction of each workload, whose records the check must not see. */
    private void warmUp(List<Workload> workloads, Duration time) {
        producer.initTransactions();
        for (Workload workload : workloads) {
            beginAndSend(workload);
            producer.flush();
            producer.abortTransaction();
        }
        for (int pass = 0; pass < WARM_PASSES; pass++) {
            workloads.forEach(workload -> commitFor(workload, time.dividedBy((long) WARM_PASSES * workloads.size())));
        }
    }

    /** Commits at least once. A send that fails also fails its commit, which ends the load. */
    private Result commitFor(Workload workload, Duration time) {
        Histogram micros = new Histogram(3);
        long cpuBefore = servers.cpuMs();
        long start = System.nanoTime();
        long now = start;
        do {
            long began = now;
            beginAndSend(workload);
            producer.commitTransaction();
            now = System.nanoTime();
            micros.recordValue(TimeUnit.NANOSECONDS.toMicros(now - began));
        } while (now - start < time.toNanos());
        long commits = micros.getTotalCount();
        committedByPartitions.merge(workload.partitions(), commits * workload.records(), Long::sum);
        return new Result(
                workload.records(),
                workload.partitions(),
                commits,
                commits * 1e9 / (now - start),
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                (double) (servers.cpuMs() - cpuBefore) / commits);
    }

    private void beginAndSend(Workload workload) {
        String topic = topic(workload.partitions());
        producer.beginTransaction();
        for (int i = 0; i < workload.records(); i++) {
            producer.send(new ProducerRecord<>(topic, (int) (sent++ % workload.partitions()), null, value));
        }
    }

    /** Reads the whole topic with read_committed, and fails unless it has as many records as were committed. */
    private static void check(String servers, int partitions, long committed) {
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic(partitions), partition))
                .toList();
        try (KafkaConsumer<byte[], byte[]> uncommitted = consumer(servers, "read_uncommitted");
                KafkaConsumer<byte[], byte[]> reader = consumer(servers, "read_committed")) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(all);
            reader.assign(all);
            reader.seekToBeginning(all);
            long deadline = System.nanoTime() + READ_PATIENCE.toNanos();
            long read = 0;
            while (all.stream().anyMatch(partition -> reader.position(partition) < ends.get(partition))) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(
                            "the reader has not reached " + ends + " after " + read + " records");
                }
                read += reader.poll(Duration.ofMillis(200)).count();
            }
            String counts = topic(partitions) + ": " + committed + " records committed, " + read + " read";
            if (read != committed) {
                throw new IllegalStateException(counts);
            }
            System.out.println(counts);
        }
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String servers, String isolation) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "isolation.level", isolation),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }
}
