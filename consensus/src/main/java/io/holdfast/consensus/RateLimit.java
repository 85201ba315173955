package io.holdfast.consensus;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A limit per second for bytes or another amount. A caller may take more than is available; later callers then wait until this is made up
 * for. After a pause, the amount of one second is available at once. Any thread.
 */
public final class RateLimit {
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Longest wait before a caller asks again, because the limit may change meanwhile. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private volatile long perSecond;
    /** Time at which everything taken so far is within the limit again. */
    private long paidNanos;

    /**
     * Changes the limit. Amounts taken under the previous limit no longer count.
     *
     * @param amount per second; 0 for no limit
     */
    public synchronized void set(long amount) {
        if (amount != perSecond) {
            perSecond = amount;
            paidNanos = 0;
        }
    }

    public boolean isSet() {
        return perSecond != 0;
    }

    /** Takes an amount and returns null. If the limit is exceeded, takes nothing and returns the time to wait before asking again. */
    @Nullable
    public Duration take(int amount, long nowNanos) {
        if (perSecond == 0) {
            return null;
        }
        synchronized (this) {
            long wait = waitNanos(nowNanos);
            if (wait > 0) {
                return askAgainAfter(wait);
            }
            charge(amount, nowNanos);
            return null;
        }
    }

    /** When a caller that must wait should ask again. */
    public static Duration askAgainAfter(long waitNanos) {
        return Duration.ofNanos(Math.min(waitNanos, WAIT_NANOS_MAX));
    }

    /** The time until everything taken so far is within the limit; 0 if it is. */
    public synchronized long waitNanos(long nowNanos) {
        return paidNanos == 0 ? 0 : Math.max(0, paidNanos - nowNanos);
    }

    /** Counts an amount, even if the limit is exceeded. */
    public synchronized void charge(int amount, long nowNanos) {
        if (perSecond != 0) {
            if (paidNanos == 0 || nowNanos - paidNanos > BURST_NANOS) {
                paidNanos = nowNanos - BURST_NANOS;
            }
            paidNanos += nanos(amount, perSecond);
        }
    }

    /** Returns an amount that was taken but not used. */
    public synchronized void giveBack(int amount) {
        if (paidNanos != 0) {
            paidNanos -= nanos(amount, perSecond);
        }
    }

    private static long nanos(int bytes, long rate) {
        return (long) (bytes * (double) TimeUnit.SECONDS.toNanos(1) / rate);
    }
}
