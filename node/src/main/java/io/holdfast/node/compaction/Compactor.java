package io.holdfast.node.compaction;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.google.common.util.concurrent.RateLimiter;
import io.holdfast.consensus.compaction.CompactionPass;
import io.holdfast.consensus.compaction.CompactionPass.Scope;
import io.holdfast.consensus.compaction.CompactionPass.Source;
import io.holdfast.consensus.compaction.LastOffsets;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.deletion.Cause;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.replica.RoomRules;
import io.holdfast.record.WallClock;
import io.holdfast.storage.log.LogSlice;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the partitions that this node leads, one after the other. Also removes compacted records from the files of all its replicas.
 * Uses a thread of its own, because it reads whole partitions.
 */
public final class Compactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long ROUND_MS = 1000;
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(2);
    /** Hibernated partitions are checked only in one of this many rounds. */
    private static final int ROUNDS_PER_HIBERNATED_CHECK = 30;

    /** Bytes that a rewrite reads before it checks again whether to stop. */
    private static final int PIECE_BYTES = 1 << 20;

    /** A disk under pressure gets a rewrite for so many trimmed bytes. Other disks wait until the whole segment can go. */
    private static final int TRIMMED_BYTES_MIN = 256 << 10;

    private final ClusterState state;
    private final MetadataClient metadata;
    private final RecordHolders holders;
    private final Eraser eraser;
    private final NodeConfig config;
    private final MemoryShare memory;
    /** Limits the bytes that passes and rewrites read; they write fewer. */
    private final RateLimiter rate;

    private final Meter removedRecords;
    private final Meter freedBytes;
    private final Object lock = new Object();

    private volatile boolean closed;
    private int round;

    public Compactor(
            ClusterState state,
            MetadataClient metadata,
            RecordHolders holders,
            Eraser eraser,
            NodeConfig config,
            MemoryShare memory,
            MetricRegistry registry) {
        this.state = state;
        this.metadata = metadata;
        this.holders = holders;
        this.eraser = eraser;
        this.config = config;
        this.memory = memory.limitTo(config.compactionBytesMax());
        rate = RateLimiter.create(config.compactionBytesPerSecond());
        removedRecords = registry.meter("holdfast.compaction.removed.records");
        freedBytes = registry.meter("holdfast.compaction.freed.bytes");
        Thread thread = new Thread(this::run, "compaction");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!closed) {
                boolean hasRewritten = round();
                synchronized (lock) {
                    if (!closed && !hasRewritten) {
                        lock.wait(ROUND_MS);
                    }
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("stopping");
        }
    }

    /** Returns whether it has rewritten files. More may be waiting then. */
    private boolean round() throws InterruptedException {
        eraser.round(this::mustStop);
        boolean hasRewritten = false;
        boolean includesHibernated = round++ % ROUNDS_PER_HIBERNATED_CHECK == 0;
        for (Map.Entry<GroupId, PartitionReplica> one : state.replicas().entrySet()) {
            if (closed) {
                return false;
            }
            PartitionReplica replica = one.getValue();
            TopicRow topic = state.image().topic(one.getKey().topicId());
            try {
                if (topic != null
                        && topic.getConfig().hasCompaction()
                        && (replica.isOpen() || includesHibernated)
                        && state.leads(replica)) {
                    compact(topic, replica);
                }
                hasRewritten |= rewrite(replica);
            } catch (IOException | RuntimeException e) {
                LOG.info("could not compact {} yet: {}", one.getKey(), e.getMessage());
            }
        }
        return hasRewritten;
    }

    private void compact(TopicRow topic, PartitionReplica replica) throws IOException, InterruptedException {
        long nowMs = WallClock.millis();
        if (!CompactionDue.isWorthALook(replica, topic.getConfig().getCompaction(), nowMs)) {
            return;
        }
        boolean splitOff =
                topic.getAssignments(replica.group().group().partition()).hasParent();
        long until = holders.deletableUntil(replica, Cause.COMPACTION, replica.stableOffset());
        Scope scope = CompactionDue.of(replica, topic.getConfig().getCompaction(), until, splitOff, nowMs);
        if (scope == null || isHeldNow(replica, until)) {
            return;
        }
        long started = System.nanoTime();
        long tableBytes = scope.tableBytes(config.compactionBytesMax());
        CompactionPass pass = new CompactionPass(paced(replica.compaction().source()), new LastOffsets(tableBytes));
        memory.take(tableBytes);
        try {
            replica.compaction().run(scope, pass);
            LOG.info(
                    "{}: removed {} superseded records below offset {} in {} ms",
                    replica.group().group(),
                    pass.records(),
                    scope.to(),
                    (System.nanoTime() - started) / 1_000_000);
        } finally {
            memory.release(tableBytes);
            removedRecords.mark(pass.records());
        }
    }

    /** Ask it after the scope is fixed. If the current metadata have no hold, all records of the scope precede the cut of any backup. */
    private boolean isHeldNow(PartitionReplica replica, long until) {
        state.publish(metadata.current(METADATA_TIMEOUT).join());
        return holders.obstacle(replica, Cause.COMPACTION, until).isPresent();
    }

    private Source paced(Source source) {
        return (offset, untilOffset, bytesMax) -> {
            LogSlice slice = source.read(offset, untilOffset, bytesMax);
            rate.acquire(Math.max(1, slice.bytes().remaining()));
            return slice;
        };
    }

    /** Rewrites at most one group of segments, so that a busy partition cannot keep the others waiting. Returns whether it did. */
    private boolean rewrite(PartitionReplica replica) throws IOException {
        if (state.space().isUnderPressure(state.nodeId())) {
            replica.compaction().dropTrimmed(TRIMMED_BYTES_MIN);
        }
        if (!replica.compaction().hasWaste() || !hasRoom()) {
            return false;
        }
        long before = WallClock.millis() - config.compactionLag().toMillis();
        long freed = replica.compaction().rewrite(before, this::mustStop);
        if (freed >= 0) {
            freedBytes.mark(freed);
        }
        return freed >= 0;
    }

    /** Called before each piece of a rewrite. */
    private boolean mustStop() {
        rate.acquire(PIECE_BYTES);
        return closed || !hasRoom();
    }

    /** A rewrite frees space in the end, so it also runs on a disk that is nearly full. */
    private boolean hasRoom() {
        NodeDisk disk = state.space().of(state.nodeId());
        return disk == null || disk.freeBytes() >= RoomRules.recordsFloor(disk.freeBytesMin());
    }

    /** Lets the current work finish, because an interrupt would close the file that is being read. */
    @Override
    public void close() {
        closed = true;
        synchronized (lock) {
            lock.notifyAll();
        }
    }
}
