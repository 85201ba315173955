package io.holdfast.bench.peer;

import com.google.common.util.concurrent.Futures;
import io.holdfast.bench.HoldfastTarget;
import io.holdfast.bench.LoadResult;
import io.holdfast.bench.LoadShape;
import io.holdfast.bench.ProcessCosts;
import io.holdfast.bench.ProduceLoad;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.Compression;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The load of bench/tier.sh. Arguments are KEY=VALUE: servers, launcher, cluster (its folder), store (a port), history and local (MiB),
 * warmUps, rounds, measure. */
final class TierLoad {
    private static final String HISTORY = "history";
    private static final String LOCAL = "local";
    private static final int RECORD_BYTES = 1024;
    private static final int RECORDS_PER_MIB = 1024;
    private static final int BACKGROUND_RECORDS_PER_SECOND = 10_000;
    private static final Duration MEASURED = Duration.ofSeconds(15);

    private final Map<String, String> given;
    private final HoldfastClient client;
    private final SlowLink link;
    private final long localRecords;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private TierLoad(Map<String, String> given) throws IOException {
        this.given = given;
        client = HoldfastClient.connect(ClientSettings.builder(given.get("servers"))
                .requestTimeout(Duration.ofMinutes(2))
                .build());
        link = new SlowLink(Integer.parseInt(given.get("store")));
        localRecords = Long.parseLong(given.get("local")) * RECORDS_PER_MIB;
    }

    public static void main(String[] arguments) throws Exception {
        new TierLoad(PeerLoad.byKey(arguments)).run();
        System.exit(0);
    }

    private void run() throws Exception {
        client.tier().set("s3://bench/tier", link.url());
        System.out.println("| measure | result |\n|---|--:|");
        boolean measuresAll = !given.get("measure").equals("writes");
        if (measuresAll) {
            client.topics().create(LOCAL, TopicConfig.builder().partitions(1).build());
            write(LOCAL, localRecords);
            row("a new node is ready, with only the local part", "%.1f s", replaceANode(LOCAL));
            client.topics().delete(LOCAL);
        }

        client.topics()
                .create(
                        HISTORY,
                        TopicConfig.builder()
                                .partitions(1)
                                .retainLocalBytes(localRecords * RECORD_BYTES)
                                .build());
        long began = System.nanoTime();
        long diskBytes = fillHistory();
        row(
                "uploads of one partition, while it is written to",
                "%.0f MB/s",
                leader(HISTORY).tier().bytes() / 1e6 / seconds(began));
        row("the partition on a disk afterwards", "%.0f MiB", diskBytes / 1048576.0);
        if (measuresAll) {
            replaceAndRead();
        }
        link.delay(50);
        compareWrites(measuresAll);
    }

    private void replaceAndRead() throws Exception {
        row(
                "a new node is ready, with " + (leader(HISTORY).tier().bytes() >> 20) + " MiB in the tier",
                "%.1f s",
                replaceANode(HISTORY));

        link.delay(50);
        read(HISTORY, 0, Long.MAX_VALUE); // the warm-up
        row(
                "one cold reader, with 50 ms of delay in the store",
                "%.0f MB/s",
                read(HISTORY, localRecords, Long.MAX_VALUE));
        readWithMany();
    }

    private static void row(String measure, String format, double value) {
        System.out.printf(Locale.ROOT, "| %s | " + format + " |%n", measure, value);
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    private void write(String topic, long records) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .compression(Compression.NONE)
                .deliveryTimeout(Duration.ofMinutes(5))
                .build())) {
            for (long i = 1; i < records; i++) {
                producer.send(ProducerRecord.of(topic, 0, null, value));
            }
            producer.send(ProducerRecord.of(topic, 0, null, value)).join();
        }
    }

    /** Waits for the uploads, so that the disks need no room for the whole history. Returns what the leader has on its disk. */
    private long fillHistory() throws InterruptedException {
        long records = Long.parseLong(given.get("history")) * RECORDS_PER_MIB;
        for (long written = 0; written < records; written += localRecords) {
            write(HISTORY, localRecords);
            awaitLocalBelow(2 * localRecords);
        }
        awaitLocalBelow(localRecords + 64 * RECORDS_PER_MIB);
        return leader(HISTORY).bytesOnDisk();
    }

    private void awaitLocalBelow(long records) throws InterruptedException {
        for (ReplicaDescription now = leader(HISTORY);
                now.highWatermark() - now.tier().localStartOffset() > records;
                now = leader(HISTORY)) {
            Thread.sleep(200);
        }
    }

    private ReplicaDescription leader(String topic) {
        return Stream.of(given.get("servers").split(","))
                .flatMap(server -> replica(server, topic).stream())
                .max(Comparator.comparingLong(ReplicaDescription::appliedIndex))
                .orElseThrow();
    }

    private Optional<ReplicaDescription> replica(String server, String topic) {
        try {
            return client.cluster().describe(server).replicas().stream()
                    .filter(one -> one.partition().topic().equals(topic))
                    .findAny();
        } catch (HoldfastException starting) {
            return Optional.empty();
        }
    }

    /** Seconds from the start of the empty node until it has the partition. */
    private double replaceANode(String topic) throws Exception {
        Thread.sleep(Duration.ofSeconds(20).toMillis()); // for a checkpoint, which frees the segments
        long end = leader(topic).highWatermark();
        Path folder = Path.of(given.get("cluster"), "node-3");
        ProcessHandle node = ProcessHandle.of(Long.parseLong(
                        Files.readString(folder.resolve("node.pid")).trim()))
                .orElseThrow();
        node.destroy();
        node.onExit().join();
        DurableDirectory.deleteTree(folder.resolve("data"));
        long began = System.nanoTime();
        ProcessBuilder command =
                new ProcessBuilder(given.get("launcher"), "up", "--optimize", "--dir", given.get("cluster"));
        command.environment().put("_JAVA_OPTIONS", System.getenv("NODE_JAVA_OPTIONS"));
        Process up = command.redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        while (replica(given.get("servers").split(",")[2], topic)
                .filter(one -> one.highWatermark() >= end && one.role() != ReplicaRole.JOINING)
                .isEmpty()) {
            Thread.sleep(200);
        }
        double seconds = seconds(began);
        up.waitFor();
        return seconds;
    }

    /** Returns MB/s. */
    private double read(String topic, long offset, long recordsPerSecond) throws InterruptedException {
        long began = System.nanoTime();
        long records = 0;
        try (Reader reader = client.newReader(ReaderSettings.builder(topic)
                .from(Position.offset(offset))
                .follow(true)
                .mode(ReadMode.leader())
                .bytesAheadMax(4 << 20)
                .build())) {
            while (seconds(began) < MEASURED.toSeconds()) {
                for (int i = 0; i < 100 && reader.poll(Duration.ofMillis(100)) != null; i++) {
                    records++;
                }
                if (records > seconds(began) * recordsPerSecond) {
                    Thread.sleep(5);
                }
            }
        }
        return records * RECORD_BYTES / 1e6 / seconds(began);
    }

    private void readWithMany() throws Exception {
        long apart = leader(HISTORY).tier().localStartOffset() / 100;
        List<Callable<Double>> readers = LongStream.range(0, 100)
                .<Callable<Double>>mapToObj(i -> () -> read(HISTORY, i * apart, Long.MAX_VALUE))
                .toList();
        DoubleSummaryStatistics rates = threads.invokeAll(readers).stream()
                .mapToDouble(Futures::getUnchecked)
                .summaryStatistics();
        row("100 cold readers at one node, together", "%.0f MB/s", rates.getSum());
        row("the slowest of them", "%.2f MB/s", rates.getMin());
    }

    /** Beside the measured writes, others write 10 MB/s, and one reader takes as much. The three cases take turns. */
    private void compareWrites(boolean withHang) throws Exception {
        client.topics().create("measured", TopicConfig.builder().partitions(1).build());
        client.topics()
                .create(
                        LOCAL,
                        TopicConfig.builder()
                                .partitions(1)
                                .retainBytes(localRecords * RECORD_BYTES)
                                .build());
        write(LOCAL, localRecords);
        Map<String, List<Double>> p99 = new LinkedHashMap<>();
        int warmUps = Integer.parseInt(given.get("warmUps"));
        for (int round = 0; round < warmUps + Integer.parseInt(given.get("rounds")); round++) {
            if (round == warmUps) {
                p99.clear();
            }
            long middle = leader(LOCAL).highWatermark() - localRecords / 2;
            p99.computeIfAbsent("without the tier", name -> new ArrayList<>()).add(p99(LOCAL, middle));
            p99.computeIfAbsent("during uploads and cold reads", name -> new ArrayList<>())
                    .add(p99(HISTORY, round * localRecords / 4));
            if (withHang) {
                link.hang();
                p99.computeIfAbsent("while the store hangs", name -> new ArrayList<>())
                        .add(p99(HISTORY, 0));
                link.resume();
            }
            awaitLocalBelow(localRecords + 64 * RECORDS_PER_MIB);
        }
        p99.forEach((name, ms) -> row(
                "p99 of writes " + name + " " + ms,
                "%.1f ms",
                Results.median(ms.stream().mapToDouble(one -> one))));
    }

    private double p99(String busyTopic, long readFrom) throws Exception {
        Future<LoadResult> writes = threads.submit(() -> produce(busyTopic, BACKGROUND_RECORDS_PER_SECOND));
        Future<Double> reads = threads.submit(() -> read(busyTopic, readFrom, BACKGROUND_RECORDS_PER_SECOND));
        double p99 = produce("measured", 500).acknowledgement().p99Ms();
        writes.get();
        reads.get();
        return p99;
    }

    private LoadResult produce(String topic, long rate) throws Exception {
        LoadShape shape = new LoadShape(
                topic,
                1,
                RECORD_BYTES,
                rate,
                20 << 20,
                64 << 10,
                Duration.ofMillis(rate > 1000 ? 10 : 0),
                "NONE",
                Duration.ofSeconds(1),
                MEASURED.minusSeconds(1));
        return new ProduceLoad(shape)
                .run(new HoldfastTarget(client, null), new ProcessCosts(List.of()), interval -> {});
    }
}
