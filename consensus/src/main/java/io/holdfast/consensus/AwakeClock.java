package io.holdfast.consensus;

import java.util.concurrent.TimeUnit;

/**
 * A leader's clock for timeouts of leases and sessions. Between two reads it advances by at most a short step, so that time during which
 * the leader was suspended does not count. Not thread-safe.
 */
public final class AwakeClock {
    /** The longest step. If the clock is read less often, it runs slow. */
    public static final long STEP_MS_MAX = 500;

    private long ms;
    private long lookedNanos;

    /** Sets the clock to this time. */
    public void startAt(long startMs, long nanos) {
        ms = startMs;
        lookedNanos = nanos;
    }

    /** @param nanos {@link System#nanoTime} or a test clock */
    public long now(long nanos) {
        long step = TimeUnit.NANOSECONDS.toMillis(nanos - lookedNanos);
        if (step > 0) {
            ms += Math.min(step, STEP_MS_MAX);
            lookedNanos += TimeUnit.MILLISECONDS.toNanos(step); // keeps the fraction of a millisecond for the next step
        }
        return ms;
    }
}
