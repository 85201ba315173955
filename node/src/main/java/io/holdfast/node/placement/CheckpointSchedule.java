package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides in which round of the {@link ReplicaReconciler} each open replica takes a checkpoint. Replicas that were opened together become due
 * together, and their flushes would delay all writes. So each round takes only its share of them. One thread.
 */
final class CheckpointSchedule {
    /** A restart reads everything after the last checkpoint. So this many bytes make a replica due at once. */
    static final long BYTES_MAX = 256L << 20;

    static final int PER_ROUND_MIN = 8;

    /** The heap for the changed rows of all replicas. One that takes more than its share is due. */
    static final long CHANGED_BYTES_MAX = 8 << 20;

    private static final int SHARES_MAX = 128;

    /** Only a checkpoint deletes the files of trimmed records, so a node that is nearly full takes them more often. */
    static final long FULL_INTERVAL_MS = 3_000;

    private final long usualIntervalMs;
    private final Map<GroupId, Last> lasts = new HashMap<>();
    private long intervalMs;
    private long roundAtMs;
    private long left;
    private int changing;
    private long changedShare = CHANGED_BYTES_MAX;

    private record Last(long atMs, long bytesWritten) {}

    CheckpointSchedule(long intervalMs) {
        this.usualIntervalMs = intervalMs;
    }

    /** Begins a round. Its share is twice what became due on average since the last one, so that no replica waits for ever. */
    void beginRound(long nowMs, boolean isDiskFull) {
        intervalMs = isDiskFull ? Math.min(usualIntervalMs, FULL_INTERVAL_MS) : usualIntervalMs;
        left = Math.max(PER_ROUND_MIN, 2 * lasts.size() * (nowMs - roundAtMs) / Math.max(1, intervalMs));
        roundAtMs = nowMs;
        changedShare = CHANGED_BYTES_MAX / Math.max(1, Math.min(changing, SHARES_MAX));
        changing = 0;
    }

    /** Whether the replica must take a checkpoint now. If so, its next interval begins. */
    boolean takesTurn(GroupId group, long bytesWritten, long nowMs) {
        Last last = lasts.computeIfAbsent(group, added -> new Last(nowMs, 0));
        boolean isDue = bytesWritten - last.bytesWritten > BYTES_MAX || (nowMs - last.atMs > intervalMs && left > 0);
        if (isDue) {
            left--;
            lasts.put(group, new Last(nowMs, bytesWritten));
        }
        return isDue;
    }

    /** Whether a replica must take a checkpoint now, because the rows that wait for one take so much heap. Ask once in each round. */
    boolean holdsTooMuch(long changedBytes) {
        changing += changedBytes > CHANGED_BYTES_MAX / SHARES_MAX ? 1 : 0;
        return changedBytes > changedShare;
    }

    void forget(GroupId group) {
        lasts.remove(group);
    }
}
