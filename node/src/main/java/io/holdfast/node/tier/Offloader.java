package io.holdfast.node.tier;

import com.google.common.collect.MapMaker;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.offload.Upload;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.ReplicaLog;
import io.holdfast.consensus.tier.ReplicaTier.Work;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterSpace;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.replica.RoomRules;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.OwnFiles;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Moves the records that are beyond the local limits of their topics to the tier, in partitions that this node leads. A partition has one
 * object under way. It waits for a whole object, unless the disk of one of its replicas needs the space. The steps of an {@link Upload}
 * need no memory of earlier ones, so another leader just begins again. Any thread.
 */
final class Offloader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Offloader.class);
    private static final long ROUND_MS = 1000;
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;
    private static final int THREADS = 4;
    private static final long FILE_BYTES_MIN = 1 << 20;
    /** For each pass of an upload over its bytes, while no more than this waits. */
    private static final double CALM_BYTES_PER_SECOND = 64 << 20;

    private static final long PAUSE_SECONDS_MAX = 60;
    /** A disk can stay nearly full for days, and must not cause an object for each record. */
    private static final long TINY_OBJECT_SECONDS = 30;

    private static final long STALLED_SECONDS = 120;
    private static final Duration METADATA_PATIENCE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final TierStores stores;
    private final RecordHolders holders;
    private final Path folder;
    private final ExecutorService threads = ThreadPools.upTo(THREADS, ThreadPools.daemons("tier-upload-%d"));
    private final Map<PartitionReplica, Progress> partitions =
            new MapMaker().weakKeys().makeMap();
    private final LongAdder uploadedBytes = new LongAdder();
    private final RepeatedTask rounds;
    private volatile long lastEndNanos;
    /** Of the partitions that upload, or wait for a thread. */
    private volatile long waitingBytes;

    private int round;

    private static final class Progress {
        volatile boolean isBusy;
        volatile long sinceNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(TINY_OBJECT_SECONDS);
        /** Attempts in a row that have moved nothing. Each leaves garbage, so they become rarer. */
        volatile int failures;

        volatile long dueBytes;
        /** The due records that nobody holds, as of the last look between two objects. */
        volatile long movableBytes;

        boolean isPaused() {
            long seconds = Math.min(PAUSE_SECONDS_MAX, 1L << Math.max(0, failures - 1));
            return failures > 0 && !hasRested(seconds);
        }

        boolean hasRested(long seconds) {
            return System.nanoTime() - sinceNanos >= TimeUnit.SECONDS.toNanos(seconds);
        }
    }

    /** @param folder for objects on their way */
    Offloader(NodeContext node, TierStores stores, RecordHolders holders, Path folder) throws IOException {
        this.node = node;
        this.stores = stores;
        this.holders = holders;
        this.folder = folder;
        OwnFiles.delete(folder, OwnFiles.NUMBERED);
        lastEndNanos = System.nanoTime();
        rounds = new RepeatedTask(
                this::round,
                () -> !node.state().image().tier().topics().isEmpty(),
                ROUND_MS,
                node.executor(),
                node.timer());
    }

    boolean isUploading(PartitionReplica replica) {
        Progress progress = partitions.get(replica);
        return progress != null && progress.isBusy;
    }

    /** The size of the local records that are beyond the local limits, as of the last look. */
    long dueBytes(PartitionReplica replica) {
        Progress progress = partitions.get(replica);
        return progress == null ? 0 : progress.dueBytes;
    }

    long uploadedBytes() {
        return uploadedBytes.sum();
    }

    private void round() {
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        for (PartitionReplica replica : TierServices.replicas(node.state())) {
            Progress progress = partitions.computeIfAbsent(replica, first -> new Progress());
            if (!node.state().leads(replica)) {
                progress.dueBytes = 0;
                replica.tier().report(Work.UPLOAD, null);
            } else if (replica.isOpen() || includesHibernated || progress.failures > 0) {
                try {
                    look(replica, progress);
                } catch (Refusal e) {
                    LOG.debug("cannot look at {} yet: {}", replica.group().group(), e.message());
                }
            }
        }
        waitingBytes = partitions.values().stream()
                .filter(progress -> progress.isBusy)
                .mapToLong(progress -> progress.movableBytes)
                .sum();
    }

    private void look(PartitionReplica replica, Progress progress) {
        ReplicaLog log = replica.log();
        progress.dueBytes = bytesBefore(log, due(replica));
        if (progress.isBusy) {
            long stalled = System.nanoTime() - Math.max(progress.sinceNanos, lastEndNanos);
            if (TimeUnit.NANOSECONDS.toSeconds(stalled) > STALLED_SECONDS) {
                replica.tier()
                        .report(Work.UPLOAD, "no upload of this node has ended for over " + STALLED_SECONDS + " s");
            }
        } else if (!hasObject(replica, progress)) {
            progress.failures = 0;
            replica.tier().report(Work.UPLOAD, null);
        } else if (!progress.isPaused()) {
            progress.isBusy = true;
            progress.sinceNanos = System.nanoTime();
            ThreadPools.tryExecute(threads, () -> upload(replica, progress));
        }
    }

    private boolean hasObject(PartitionReplica replica, Progress progress) {
        ClusterSpace space = node.state().space();
        List<Integer> nodes = node.state().placement(replica.group().group());
        long bytesMin = node.config().tierObjectBytes();
        if (nodes.stream().anyMatch(space::isNearlyFull)
                && (progress.failures > 0 || progress.hasRested(TINY_OBJECT_SECONDS))) {
            bytesMin = 1;
        } else if (nodes.stream().anyMatch(space::isUnderPressure)) {
            bytesMin = Math.min(bytesMin, FILE_BYTES_MIN);
        }
        progress.movableBytes = bytesBefore(replica.log(), limit(replica));
        return progress.movableBytes >= bytesMin;
    }

    private static long bytesBefore(ReplicaLog log, long offset) {
        long start = log.localStart();
        return offset <= start ? 0 : Math.max(0, log.bytesFrom(start) - log.bytesFrom(offset));
    }

    /** The committed records before this offset are beyond a local limit. */
    private long due(PartitionReplica replica) {
        TopicRow topic = node.state().image().topic(replica.group().group().topicId());
        TopicConfig config = topic == null ? TopicConfig.getDefaultInstance() : topic.getConfig();
        long byAge = config.hasRetainLocalFor()
                ? replica.log().lowerBoundAt(WallClock.millis() - Durations.toMillis(config.getRetainLocalFor()))
                : 0;
        long bySize = config.hasRetainLocalBytes() ? replica.log().offsetKeeping(config.getRetainLocalBytes()) : 0;
        return Math.min(replica.stableOffset(), Math.max(byAge, bySize));
    }

    /** The offset before which records may move now. */
    private long limit(PartitionReplica replica) {
        return replica.log().startWithout(holders.deletableUntil(replica, Cause.OFFLOAD, due(replica)));
    }

    /** After each object the partition waits for a thread again, so that all get their turn. */
    private void upload(PartitionReplica replica, Progress progress) {
        long bytes = 0;
        boolean hasMore = false;
        String problem = null;
        try {
            if (node.state().leads(replica) && !threads.isShutdown()) {
                Files.createDirectories(folder);
                bytes = new Upload(replica, stores.current(), replica.commands()::commit, new Plan(replica))
                        .run(folder);
                uploadedBytes.add(bytes);
                progress.sinceNanos = System.nanoTime();
                hasMore = bytes > 0 && hasObject(replica, progress);
            }
        } catch (IOException | RuntimeException e) {
            problem = "an upload has failed: " + FutureFailures.of(e).getMessage();
            LOG.atLevel(progress.failures == 0 && node.state().leads(replica) ? Level.WARN : Level.DEBUG)
                    .log(
                            "{} keeps its records on the disks: {}",
                            replica.group().group(),
                            problem);
        }
        replica.tier().report(Work.UPLOAD, problem);
        progress.failures = bytes > 0 ? 0 : Math.min(progress.failures + 1, Integer.SIZE);
        lastEndNanos = System.nanoTime();
        progress.sinceNanos = lastEndNanos;
        progress.isBusy = hasMore;
        if (hasMore) {
            ThreadPools.tryExecute(threads, () -> upload(replica, progress));
        }
    }

    /** The files of all uploads together leave the room that the partitions need. Uploads never stop for it, because they free space. */
    static long fileBytesMax(@Nullable NodeDisk disk) {
        return disk == null
                ? Long.MAX_VALUE
                : Math.max(FILE_BYTES_MIN, (disk.freeBytes() - RoomRules.recordsFloor(disk.freeBytesMin())) / THREADS);
    }

    /** An upload at full speed takes a whole processor, which delays writes. So it pauses, but hardly when several objects wait. */
    static long pauseNanos(int bytes, long waitingBytes) {
        double backlog = Math.max(1, waitingBytes / CALM_BYTES_PER_SECOND);
        return (long) (1e9 * bytes / (CALM_BYTES_PER_SECOND * backlog * backlog));
    }

    private final class Plan implements Upload.Plan {
        private final PartitionReplica replica;

        Plan(PartitionReplica replica) {
            this.replica = replica;
        }

        @Override
        public String clusterId() {
            return node.state().clusterId();
        }

        @Override
        public long objectBytes() {
            return Math.min(
                    node.config().tierObjectBytes(),
                    fileBytesMax(node.state().space().of(node.state().nodeId())));
        }

        /** A leader that is cut off from the metadata would not know a new queue group, or a new role of the topic. */
        @Override
        public long limit() {
            node.metadata().current(METADATA_PATIENCE).join();
            return Offloader.this.limit(replica);
        }

        @Override
        public List<Long> queueGroups() {
            return holders.queueGroups(replica);
        }

        @Override
        public void pace(int bytes) {
            LockSupport.parkNanos(pauseNanos(bytes, waitingBytes));
        }
    }

    /** Interrupts no thread, because that would close the files of a log. */
    @Override
    public void close() {
        rounds.close();
        threads.shutdown();
    }
}
