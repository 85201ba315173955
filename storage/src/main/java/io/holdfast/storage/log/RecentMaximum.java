package io.holdfast.storage.log;

/** The largest value of the current period and of the one before it. So a reader that asks once in each period misses none. Any thread. */
final class RecentMaximum {
    private final long periodNanos;
    private long period = Long.MIN_VALUE;
    private long current;
    private long previous;

    RecentMaximum(long periodNanos) {
        this.periodNanos = periodNanos;
    }

    synchronized void add(long value, long nowNanos) {
        advance(nowNanos);
        current = Math.max(current, value);
    }

    /** 0 if there is none. */
    synchronized long get(long nowNanos) {
        advance(nowNanos);
        return Math.max(current, previous);
    }

    private void advance(long nowNanos) {
        long now = Math.floorDiv(nowNanos, periodNanos);
        if (now > period) {
            previous = now == period + 1 ? current : 0;
            current = 0;
            period = now;
        }
    }
}
