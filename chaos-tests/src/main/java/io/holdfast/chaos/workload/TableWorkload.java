package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.Compaction;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writers that repeatedly replace the values of a few keys, and readers that scan the whole topic. The topic is compacted continuously and
 * gets more partitions. For {@code TableChecker}.
 */
public final class TableWorkload extends Workload {
    private static final String TOPIC = "table";
    private static final int PARTITIONS = 2;
    private static final int PARTITIONS_MAX = 7;
    private static final int WRITERS = 2;
    private static final int KEYS_PER_WRITER = 8;
    private static final long WRITER_PAUSE_MS = 50;
    private static final long SCAN_PAUSE_MS = 1_500;
    private static final long GROWER_PAUSE_MS = 250;
    private static final int PAUSES_PER_GROWTH = 20;
    private static final Duration AFTER = Duration.ofSeconds(5);
    /** A longer scan can miss records that were written meanwhile. */
    private static final Duration SCAN_MAX = AFTER.minusSeconds(1);

    private static final Duration SCAN_PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);

    private final AtomicLong nextKey = new AtomicLong();
    private final boolean clocksAreRight;

    /** @param clocksAreRight whether the clocks of the nodes are correct. Otherwise the age of a record is unknown */
    public TableWorkload(Environment environment, Path folder, long beganNanos, long seed, boolean clocksAreRight)
            throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
        this.clocksAreRight = clocksAreRight;
    }

    @Override
    public void prepare() {
        createTopic(
                TOPIC,
                TopicConfig.builder()
                        .partitions(PARTITIONS)
                        .partitioner(Partitioner.RANGES)
                        .compaction(Compaction.builder()
                                .after(AFTER)
                                .within(Duration.ofSeconds(1))
                                .build()));
    }

    @Override
    public void start() {
        for (int w = 0; w < WRITERS; w++) {
            startClient("writer-" + w, new KeyWriter());
        }
        startClient("scanner", new Scanner());
        startClient("grower", new Grower());
    }

    /**
     * The values of a key rise. A key is not used again after a write with an unknown result, because that write may still take effect
     * later.
     */
    private final class KeyWriter extends Writer {
        private final long[] keys = new long[KEYS_PER_WRITER];
        private final long[] values = new long[KEYS_PER_WRITER];

        KeyWriter() {
            for (int k = 0; k < keys.length; k++) {
                keys[k] = nextKey.getAndIncrement();
            }
        }

        @Override
        public void take(Random random) {
            int k = random.nextInt(keys.length);
            List<Long> put = List.of(keys[k], ++values[k]);
            long before = process();
            write(ProducerRecord.of(TOPIC, bytes(keys[k]), bytes(values[k])), "put", put, at -> put);
            if (process() != before) {
                keys[k] = nextKey.getAndIncrement();
                values[k] = 0;
            }
            pause(WRITER_PAUSE_MS);
        }
    }

    private static byte[] bytes(long number) {
        return Long.toString(number).getBytes(UTF_8);
    }

    /** The number in a key or value; -1, which was never written, if it is absent. */
    private static long numberOf(byte @Nullable [] bytes) {
        return bytes == null ? -1 : Long.parseLong(new String(bytes, UTF_8));
    }

    /** Reads all records from the leaders. */
    private final class Scanner implements Step {
        @Override
        public void take(Random random) {
            scan(
                    List.of(ReaderSettings.builder(TOPIC)
                            .mode(ReadMode.leader())
                            .build()),
                    clocksAreRight ? SCAN_MAX : Duration.ZERO);
            pause(SCAN_PAUSE_MS);
        }
    }

    private final class Grower implements Step {
        private int pauses;

        @Override
        public void take(Random random) {
            pause(GROWER_PAUSE_MS);
            if (++pauses % PAUSES_PER_GROWTH != 0) {
                return;
            }
            try {
                TopicConfig config = client().topics().get(TOPIC).config();
                if (config.partitions() < PARTITIONS_MAX) {
                    client().topics()
                            .update(
                                    TOPIC,
                                    config.toBuilder()
                                            .partitions(config.partitions() + 1)
                                            .build());
                }
            } catch (HoldfastException e) {
                pauses--; // with the next step again
            }
        }
    }

    /**
     * Reads each partition up to its end at the moment when its scan starts.
     *
     * @param parts partitions, read one after the other
     * @param longest a scan that takes longer is not checked
     * @return whether the scan is checked
     */
    private boolean scan(List<ReaderSettings> parts, Duration longest) {
        long process = history().newProcess();
        history().invoke(process, "scan", null);
        List<List<Long>> found = new ArrayList<>();
        long began = System.nanoTime();
        try {
            for (ReaderSettings part : parts) {
                try (Reader reader = client().newReader(part)) {
                    while (!reader.isFinished()) {
                        ReceivedRecord record = reader.poll(POLL);
                        if (record != null) {
                            found.add(List.of(numberOf(record.key()), numberOf(record.value())));
                        } else if (System.nanoTime() - began > SCAN_PATIENCE.toNanos()) {
                            history().complete(process, Type.FAIL, "scan", null);
                            return false;
                        }
                    }
                }
            }
            boolean counts = System.nanoTime() - began < longest.toNanos();
            history().complete(process, counts ? Type.OK : Type.FAIL, "scan", counts ? found : null);
            return counts;
        } catch (HoldfastException e) {
            history().complete(process, Type.FAIL, "scan", null, error(e));
            return false;
        }
    }

    /** Reads from the leaders, and from each node. The partitions are read in the order in which they were created. */
    @Override
    public void readAll() {
        repeatUntilDone(
                "scan the leaders",
                () -> scan(
                        List.of(ReaderSettings.builder(TOPIC)
                                .mode(ReadMode.leader())
                                .build()),
                        SCAN_PATIENCE));
        List<Long> ends = client().topics().offsets(TOPIC, Position.latest());
        for (int replica = 0; replica < REPLICAS; replica++) {
            List<ReaderSettings> parts = new ArrayList<>();
            for (var route : client().topics().partitions(TOPIC)) {
                int partition = route.partition().partition();
                List<Integer> nodes = route.replicaNodes();
                parts.add(ReaderSettings.builder(TOPIC)
                        .partition(partition)
                        .node(environment().address(nodes.get(replica % nodes.size())))
                        .mode(ReadMode.any())
                        .until(Position.offset(ends.get(partition)))
                        .build());
            }
            repeatUntilDone("scan replica " + replica, () -> scan(parts, SCAN_PATIENCE));
        }
    }
}
