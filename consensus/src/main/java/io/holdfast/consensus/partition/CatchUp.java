package io.holdfast.consensus.partition;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a leader waits for followers that have copied a checkpoint from it. After each checkpoint, the leader purges its Raft
 * log. If it did that too early, a follower under constant load would have to copy a checkpoint again and again. The leader therefore
 * delays its next checkpoint while such a follower makes progress. It stops waiting for a follower that makes no progress, and after a
 * limit that depends on how long the copy took. Any thread.
 */
final class CatchUp {
    static final long STANDSTILL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    static final long NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
    /** A follower that applies entries 25% faster than they are written needs four times as long as the copy took. */
    private static final int COPY_TIMES_MAX = 4;

    private static final int ENTRIES_BEHIND_MAX = 50;

    private boolean over = true;
    private long beganNanos;
    private long nanosMax;
    private long movedNanos;
    private long[] before = {};

    /** Starts to wait: a follower has copied a checkpoint. */
    synchronized void begin(long copyNanos, long nowNanos) {
        over = false;
        beganNanos = nowNanos;
        nanosMax = Math.max(NANOS_MAX, COPY_TIMES_MAX * copyNanos);
        movedNanos = nowNanos;
        before = new long[0];
    }

    synchronized void end() {
        over = true;
    }

    /**
     * Whether the leader waits for no follower any more.
     *
     * @param applied index of the last entry that this replica has applied
     * @param followers index of the last entry that each follower has in its log; empty if this replica does not lead
     */
    synchronized boolean isOver(long applied, long[] followers, long nowNanos) {
        if (over) {
            return true;
        }
        boolean isBehind = false;
        for (int i = 0; i < followers.length; i++) {
            if (followers[i] < applied - ENTRIES_BEHIND_MAX) {
                isBehind = true;
                if (before.length != followers.length || followers[i] > before[i]) {
                    movedNanos = nowNanos;
                }
            }
        }
        before = followers;
        over = !isBehind || nowNanos - movedNanos > STANDSTILL_NANOS_MAX || nowNanos - beganNanos > nanosMax;
        return over;
    }
}
