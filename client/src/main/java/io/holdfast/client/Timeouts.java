package io.holdfast.client;

import java.time.Duration;

/** Users write "for ever" as the longest duration, whose nanoseconds do not fit into a long. */
final class Timeouts {
    /** Sums and differences of two such times still fit. */
    static final Duration FOR_EVER = Duration.ofDays(100 * 365);

    private Timeouts() {}

    /** The nearest time from zero to {@link #FOR_EVER}. */
    static Duration limited(Duration timeout) {
        return timeout.isNegative() ? Duration.ZERO : min(timeout, FOR_EVER);
    }

    static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    /** In the time of {@link System#nanoTime}. */
    static long deadline(Duration timeout) {
        return System.nanoTime() + limited(timeout).toNanos();
    }

    static Duration left(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }
}
