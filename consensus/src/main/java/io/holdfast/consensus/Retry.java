package io.holdfast.consensus;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a call that fails. A failed attempt may have taken effect, so the caller makes the call safe to repeat, and decides what the last
 * failure says about the earlier attempts. Immutable; any thread.
 */
public final class Retry {
    private final Backoff backoff;
    private final Timer timer;
    private final long patienceNanos;

    /** Chooses the pause after a failure. */
    public interface Backoff {
        /** @param lastNanos the pause before the failed attempt; 0 for the first attempt */
        long pauseNanos(Throwable failure, long lastNanos);
    }

    private Retry(Backoff backoff, Timer timer, long patienceNanos) {
        this.backoff = backoff;
        this.timer = timer;
        this.patienceNanos = patienceNanos;
    }

    /** @param timer runs all attempts but the first */
    public static Retry with(Backoff backoff, Timer timer) {
        return new Retry(backoff, timer, Long.MAX_VALUE);
    }

    public static Retry every(Duration pause, Timer timer) {
        return doubling(pause, pause, timer);
    }

    public static Retry doubling(Duration first, Duration longest, Timer timer) {
        return with((failure, last) -> last == 0 ? first.toNanos() : Math.min(2 * last, longest.toNanos()), timer);
    }

    /** Makes each failure final that comes so long after the start of the first attempt. */
    public Retry within(Duration patience) {
        return new Retry(backoff, timer, patience.toNanos());
    }

    /**
     * Completes like the last attempt. Attempts never overlap. If the timer stops, the future stays incomplete.
     *
     * @param attempt may also throw its failure
     */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> mayRepeat) {
        long beganNanos = timer.nanoTime();
        CompletableFuture<T> result = new CompletableFuture<>();
        run(attempt, failure -> timer.nanoTime() - beganNanos < patienceNanos && mayRepeat.test(failure), 0, result);
        return result;
    }

    private <T> void run(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<Throwable> mayRepeat,
            long lastNanos,
            CompletableFuture<T> result) {
        FutureFailures.caught(attempt).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else if (mayRepeat.test(failure)) {
                long nanos = backoff.pauseNanos(failure, lastNanos);
                timer.schedule(() -> run(attempt, mayRepeat, nanos, result), nanos);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }
}
