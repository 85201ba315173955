package io.holdfast.bench.peer;

import com.google.common.base.Stopwatch;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirroredTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The steps of bench/mirror.sh. Arguments are KEY=VALUE: topic, partitions, megabytes, and addresses as fill, watch or delete. */
record MirrorLoad(String topic, int partitions, int megabytes) {
    private static final int RECORD_BYTES = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(20);

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        MirrorLoad load = new MirrorLoad(
                given.get("topic"),
                Integer.parseInt(given.get("partitions")),
                Integer.parseInt(given.get("megabytes")));
        if (given.containsKey("fill")) {
            load.fill(given.get("fill"));
            return;
        }
        try (HoldfastClient client = HoldfastClient.connect(given.getOrDefault("watch", given.get("delete")))) {
            if (given.containsKey("watch")) {
                load.watch(
                        client,
                        given.get("tool"),
                        ProcessHandle.of(Long.parseLong(given.get("pid"))).orElseThrow());
            } else {
                load.delete(client);
            }
        }
    }

    private long records() {
        return megabytes * 1_000_000L / RECORD_BYTES;
    }

    /** One replica is enough, because the source is only read. */
    private void fill(String brokers) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                brokers,
                "batch.size",
                256 << 10,
                "acks",
                "1",
                "max.in.flight.requests.per.connection",
                1);
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (admin.listTopics().names().get().contains(topic)) {
                return;
            }
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
            byte[] value = new byte[RECORD_BYTES];
            new Random(1).nextBytes(value);
            for (long i = 0; i < records(); i++) {
                producer.send(new ProducerRecord<>(topic, (int) (i * partitions / records()), null, value));
            }
        }
    }

    private void watch(HoldfastClient client, String tool, ProcessHandle copier) throws Exception {
        Stopwatch time = Stopwatch.createStarted();
        long first = 0;
        long[] ends = new long[partitions];
        for (long copied = 0; copied < records(); ) {
            if (!copier.isAlive() || time.elapsed().compareTo(PATIENCE) > 0) {
                throw new IllegalStateException(tool + " has copied only " + copied + " records");
            }
            Thread.sleep(250 + 4L * partitions);
            updateEnds(client, ends);
            copied = LongStream.of(ends).sum();
            if (first == 0 && copied > 0) {
                first = copied;
                time.reset().start();
            }
        }
        if (first >= records()) {
            throw new IllegalStateException("use a larger backlog: this one was copied between two looks");
        }
        String peak = Files.readAllLines(Path.of("/proc/" + copier.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM"))
                .findFirst()
                .orElseThrow();
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %,d | %.0f | %d | %d |%n",
                tool,
                partitions,
                megabytes,
                (records() - first) * RECORD_BYTES / 1e3 / time.elapsed().toMillis(),
                Long.parseLong(peak.replaceAll("\\D", "")) / 1_000,
                copier.info().totalCpuDuration().orElseThrow().toSeconds());
    }

    /** A partition that does not answer in time keeps its last known end. */
    private void updateEnds(HoldfastClient client, long[] ends) {
        patiently(() -> {
            if (!client.topics().list(topic).isEmpty()) {
                List<MirroredTopic.Partition> described =
                        client.mirrors().describe(topic).partitions();
                for (int p = 0; p < described.size(); p++) {
                    ends[p] = Math.max(ends[p], described.get(p).end());
                }
            }
        });
    }

    private void delete(HoldfastClient client) {
        patiently(() -> {
            if (!client.topics().list(topic).isEmpty()) {
                client.topics().delete(topic);
            }
        });
    }

    /** The copy overloads the nodes on purpose. */
    private static void patiently(Runnable calls) {
        Stopwatch time = Stopwatch.createStarted();
        while (true) {
            try {
                calls.run();
                return;
            } catch (HoldfastException e) {
                if (!e.isRetryable() || time.elapsed().compareTo(PATIENCE) > 0) {
                    throw e;
                }
            }
        }
    }
}
