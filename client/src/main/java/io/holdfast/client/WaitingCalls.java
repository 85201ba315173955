package io.holdfast.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Limits the calls that wait at a node for somebody else, such as for a reply. A connection carries 1,000 calls at a time, and heartbeats,
 * commits and streams need the rest. Further calls wait here, in their order. Thread-safe.
 */
final class WaitingCalls {
    static final int CALLS_MAX = 800;

    private final Semaphore places = new Semaphore(CALLS_MAX, true);

    /**
     * @param call gets what is left of the time; at least 1 ms, unless it had less
     * @return empty if the call has got no turn in time
     */
    <T> Optional<T> run(Duration time, Function<Duration, T> call) {
        long deadline = Timeouts.deadline(time);
        try {
            if (!places.tryAcquire(Timeouts.limited(time).toNanos(), TimeUnit.NANOSECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        }
        try {
            return Optional.of(
                    call.apply(Timeouts.min(time, Timeouts.left(deadline).plusMillis(1))));
        } finally {
            places.release();
        }
    }
}
