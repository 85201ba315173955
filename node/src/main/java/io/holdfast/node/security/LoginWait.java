package io.holdfast.node.security;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Lets one login at a time wait briefly for work of other threads. Its thread also serves other clients, so the others must try again. */
final class LoginWait {
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration AGAIN = Duration.ofMillis(100);

    private final Semaphore place = new Semaphore(1);

    /**
     * Returns when the work has ended, also if it has failed.
     *
     * @param what the node does meanwhile
     * @throws Refusal OVERLOADED if it has not ended
     */
    void await(CompletableFuture<?> work, String what) {
        if (!work.isDone() && place.tryAcquire()) {
            try {
                work.handle((result, failure) -> true)
                        .completeOnTimeout(false, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            } finally {
                place.release();
            }
        }
        if (!work.isDone()) {
            throw later(what);
        }
    }

    static Refusal later(String what) {
        return Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, "try again in a moment: the node " + what, AGAIN);
    }
}
