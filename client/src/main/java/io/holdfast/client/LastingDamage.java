package io.holdfast.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Distinguishes permanent damage to a log from damage that a repair or a new leader ends. Not thread-safe. */
final class LastingDamage {
    /** A cluster with an intact replica needs some seconds. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Streams meet damage again within 5 s, so a longer time without the failure means that it is over. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private @Nullable HoldfastException last;
    private long firstNanos;
    private long lastNanos;

    /** Takes note of why a stream broke. */
    void failed(HoldfastException failure, long nowNanos) {
        if (failure.reason() == ErrorReason.DATA_DAMAGED) {
            if (last == null || nowNanos - lastNanos > QUIET_NANOS) {
                firstNanos = nowNanos;
            }
            last = failure;
            lastNanos = nowNanos;
        }
    }

    /** The failure, if streams have met damage for too long and still do. */
    @Nullable
    HoldfastException failure(long nowNanos) {
        return lastNanos - firstNanos >= PATIENCE_NANOS && nowNanos - lastNanos <= QUIET_NANOS ? last : null;
    }
}
