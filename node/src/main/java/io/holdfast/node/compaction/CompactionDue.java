package io.holdfast.node.compaction;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.compaction.CompactionPass.Scope;
import io.holdfast.consensus.compaction.Compactions;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.CompactionState;
import io.holdfast.v1.Compaction;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides whether a partition must be compacted now, and which part of it. */
public final class CompactionDue {
    private static final long DIRTY_BYTES_MIN = 4 << 20;
    /** A partition above this size is not read completely for a few records. */
    private static final long SMALL_BYTES = 64 << 20;

    private static final long AFTER_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long WITHIN_MS = TimeUnit.MINUTES.toMillis(10);
    private static final long WITHIN_LARGE_MS = TimeUnit.DAYS.toMillis(1);
    private static final long KEEP_TOMBSTONES_MS = TimeUnit.DAYS.toMillis(7);

    private CompactionDue() {}

    /** Whether compaction may be needed. Does not read records, or the files of a hibernated replica. */
    static boolean isWorthALook(PartitionReplica replica, Compaction config, long nowMs) {
        CompactionState state = replica.compaction().state();
        return state.getCompactedTo() < replica.log().recordsEnd(replica.stableOffset())
                || tombstonesMayGoTo(replica, config, nowMs) > state.getTombstonesGoneTo();
    }

    /**
     * @param unsettled first offset that a holder still needs
     * @param tombstonesStay keeps tombstones in a partition that was split off, because a record they supersede may be in its parent
     * @return null if the partition must not be compacted now
     */
    static @Nullable Scope of(
            PartitionReplica replica, Compaction config, long unsettled, boolean tombstonesStay, long nowMs)
            throws IOException {
        CompactionState state = replica.compaction().state();
        long afterMs = afterMs(config);
        long start = replica.log().localStart();
        long dirtyFrom = Math.max(start, state.getCompactedTo());
        // A record that may still be aborted must not supersede another one.
        long stable = replica.stableOffset();
        long old = afterMs == 0 ? stable : Math.min(stable, replica.log().lowerBoundAt(nowMs - afterMs));
        long bound = Math.min(unsettled, old);
        long to = Math.max(dirtyFrom, bound);
        long tombstones = tombstonesStay ? 0 : Math.min(bound, tombstonesMayGoTo(replica, config, nowMs));
        boolean due = tombstones > Math.max(start, state.getTombstonesGoneTo())
                || isDirty(replica, config, dirtyFrom, to, nowMs);
        return due ? new Scope(start, state.getCompactedTo(), to, tombstones) : null;
    }

    /** The last committed record of a log stays, so that every reader reaches the end by a record. */
    private static long tombstonesMayGoTo(PartitionReplica replica, Compaction config, long nowMs) {
        long expired = Compactions.tombstonesMayGoTo(replica.compaction().state(), nowMs, keepMs(config));
        return Math.min(expired, Math.max(0, replica.log().recordsEnd(replica.stableOffset()) - 1));
    }

    private static boolean isDirty(PartitionReplica replica, Compaction config, long from, long to, long nowMs)
            throws IOException {
        if (to <= from) {
            return false;
        }
        long all = replica.log().bytesKept();
        long dirty = replica.log().bytesFrom(from) - replica.log().bytesFrom(to);
        if (dirty >= DIRTY_BYTES_MIN && dirty >= all / 2) {
            return true;
        }
        long withinMs = config.hasWithin()
                ? Durations.toMillis(config.getWithin())
                : all <= SMALL_BYTES ? WITHIN_MS : WITHIN_LARGE_MS;
        long ageMs = nowMs - replica.compaction().appendedMs(from);
        return ageMs >= withinMs + afterMs(config);
    }

    private static long afterMs(Compaction config) {
        return config.hasAfter() ? Durations.toMillis(config.getAfter()) : AFTER_MS;
    }

    /** How long a topic keeps its tombstones. */
    public static long keepMs(Compaction config) {
        return config.hasKeepTombstones() ? Durations.toMillis(config.getKeepTombstones()) : KEEP_TOMBSTONES_MS;
    }
}
