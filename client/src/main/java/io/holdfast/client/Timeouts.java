package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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

    /** Returns whether the future is complete before the deadline. It must not fail. */
    static boolean await(CompletableFuture<?> future, long deadline) throws InterruptedException {
        try {
            future.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("nothing completes this future with a failure", e);
        }
    }

    /** The same as {@link #await} for futures of sends, which continue after an interrupt. */
    static boolean awaitSends(List<CompletableFuture<Void>> futures, Duration timeout) {
        try {
            // One by one, because a combined future would stay attached to them after a timeout.
            long deadline = deadline(timeout);
            for (CompletableFuture<Void> one : futures) {
                if (!await(one, deadline)) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.interruptedInDoubt();
        }
    }
}
