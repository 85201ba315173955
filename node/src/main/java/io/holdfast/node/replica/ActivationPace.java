package io.holdfast.node.replica;

import java.util.concurrent.TimeUnit;

/**
 * Limits how many partitions are activated at the same time. The limit increases slowly while activations are fast, and is halved after a
 * slow one (like TCP congestion control; Jacobson 1988). Without a limit, members would reach their election timeouts before their group is
 * open on all nodes. Their elections would slow down other activations, until none succeeds. Any thread.
 */
final class ActivationPace {
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(750);
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final double min;
    private final double max;
    private double window;
    private int running;
    /** Time of the last decrease. Activations that started before it do not decrease the limit again. */
    private long cutNanos = Long.MIN_VALUE;

    private ActivationPace(double min, double start, double max) {
        this.min = min;
        this.window = start;
        this.max = max;
    }

    /** For groups that have threads and files of their own. */
    static ActivationPace ofOwnLogs() {
        return new ActivationPace(1, 16, 32);
    }

    /**
     * For groups with a shared log. Their activations share flushes and messages, so many take hardly longer than one. On a busy node each
     * of them is slow, however few there are. So the minimum is high.
     */
    static ActivationPace ofSharedLog() {
        return new ActivationPace(256, 256, 512);
    }

    /** Whether another activation may start. If so, it counts until {@link #ended}. */
    synchronized boolean begins() {
        boolean may = running < (int) window;
        running += may ? 1 : 0;
        return may;
    }

    /** @param isMeaningful whether the duration indicates how busy the nodes are */
    synchronized void ended(long beganNanos, long nowNanos, boolean isMeaningful) {
        running--;
        long took = nowNanos - beganNanos;
        if (!isMeaningful) {
            return;
        }
        if (took < FAST_NANOS) {
            window = Math.min(max, window + 1 / window);
        } else if (took > SLOW_NANOS && beganNanos > cutNanos) {
            window = Math.max(min, window / 2);
            cutNanos = nowNanos;
        }
    }
}
