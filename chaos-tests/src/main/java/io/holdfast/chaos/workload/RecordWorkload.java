package io.holdfast.chaos.workload;

import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.TopicConfig;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.RecordServiceGrpc.RecordServiceBlockingV2Stub;
import io.holdfast.v1.StoredRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls of {@code RecordService}, with plain stubs at any node: producers, readers and members of a group, while the topic gets more
 * partitions. For {@link KeyOrderChecker}.
 */
public final class RecordWorkload extends Workload {
    static final long PAUSE_MS = 100;

    private static final int PRODUCERS = 2;
    private static final int MEMBERS = 2;
    private static final int PARTITIONS_AT_FIRST = 2;
    private static final int PARTITIONS_MAX = 8;
    private static final Duration FIRST_GROWTH = Duration.ofSeconds(5);
    private static final Duration FINAL_PATIENCE = Duration.ofMinutes(2);
    private static final ReadConsistency LEADER =
            ReadConsistency.newBuilder().setLeader(true).build();
    private static final ReadConsistency ANY =
            ReadConsistency.newBuilder().setAny(true).build();

    private final NodeConnections nodes;
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> consumed = ConcurrentHashMap.newKeySet();
    private final List<RecordFollower> followers;
    private volatile int partitions = PARTITIONS_AT_FIRST;
    private volatile boolean hasCommitted;

    public RecordWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("records", environment, folder, beganNanos, seed);
        nodes = new NodeConnections(environment);
        followers = List.of(
                new RecordFollower(this, KeyOrderChecker.FOLLOW, "reader-of-leaders", LEADER),
                new RecordFollower(this, KeyOrderChecker.FOLLOW, "reader-of-replicas", ANY));
    }

    @Override
    public void prepare() {
        createTopic(
                topic(), TopicConfig.builder().partitions(PARTITIONS_AT_FIRST).partitioner(Partitioner.RANGES));
    }

    @Override
    public void start() {
        for (int p = 0; p < PRODUCERS; p++) {
            startClient("producer-" + p, new RecordProducer(this, "p" + p + "-", acknowledged));
        }
        for (int m = 0; m < MEMBERS; m++) {
            startClient("member-" + m, new RecordMember(this, consumed));
        }
        followers.forEach(follower -> startClient(follower.name(), follower));
        startClient("growth", new Growth());
    }

    /** The pauses double, so that both short and long runs add partitions during their faults. */
    private final class Growth implements Step {
        private long pauseNanos = FIRST_GROWTH.toNanos();
        private long dueNanos = System.nanoTime() + pauseNanos;

        @Override
        public void take(Random random) {
            pause(PAUSE_MS);
            int wanted = partitions + 1;
            if (wanted > PARTITIONS_MAX || System.nanoTime() - dueNanos < 0) {
                return;
            }
            try {
                client().topics().update(topic(), config -> config.partitions(wanted));
                partitions = wanted;
                pauseNanos *= 2;
                dueNanos = System.nanoTime() + pauseNanos;
            } catch (HoldfastException e) {
                // The next step repeats it.
            }
        }
    }

    RecordServiceBlockingV2Stub anyNode(Random random) {
        return RecordServiceGrpc.newBlockingV2Stub(nodes.any(random));
    }

    static List<Long> values(List<StoredRecord> records) {
        return records.stream()
                .map(stored -> number(stored.getRecord().getValue().toByteArray()))
                .toList();
    }

    void sawCommit() {
        hasCommitted = true;
    }

    @Override
    public void awaitEnough() {
        repeatUntilDone("add a partition", () -> partitions > PARTITIONS_AT_FIRST);
        repeatUntilDone("commit a record", () -> hasCommitted);
    }

    /** The readers and the group continue to the end, and a new reader reads everything. */
    @Override
    public void readAll() {
        followers.forEach(follower -> catchUp(follower, follower.got()));
        catchUp(new RecordMember(this, consumed), consumed);
        try (RecordFollower last = new RecordFollower(this, KeyOrderChecker.STORED, "final-reader", LEADER)) {
            Random random = new Random();
            if (!repeatUntil(last::hasEnded, FINAL_PATIENCE, () -> last.take(random))) {
                throw new IllegalStateException("the final reader does not reach the end of the topic");
            }
        }
    }

    private void catchUp(Step client, Set<Long> got) {
        Random random = new Random();
        try (client) {
            repeatUntil(
                    () -> got.size() >= acknowledged.size() && got.containsAll(acknowledged),
                    FINAL_PATIENCE,
                    () -> client.take(random));
        }
    }

    @Override
    public void close() throws IOException {
        super.close();
        nodes.close();
    }
}
