package io.holdfast.node.router;

import io.holdfast.consensus.SharedCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds the age of the metadata by which this node says that a subject has no home, or a message no queue. The call that changes a topic waits for all nodes
 * that answer, so this matters only for a node that was paused or cut off. Any thread.
 */
public final class RecentMetadata {
    static final Duration AGE_MAX = Duration.ofSeconds(1);
    /** Live messages need no majority, so they must not wait for one again and again. */
    static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final Supplier<CompletableFuture<Void>> refresh;
    private final LongSupplier nanos;
    private final SharedCall<Void> refreshes = new SharedCall<>(this::refreshIfOld);
    private volatile long recentUntilNanos;

    RecentMetadata(Supplier<CompletableFuture<Void>> refresh, LongSupplier nanos) {
        this.refresh = refresh;
        this.nanos = nanos;
        this.recentUntilNanos = nanos.getAsLong();
    }

    /** Completes when the metadata are recent, or could not be refreshed. */
    public CompletableFuture<Void> ensure() {
        return isRecent() ? CompletableFuture.completedFuture(null) : refreshes.ask();
    }

    public boolean isRecent() {
        return nanos.getAsLong() - recentUntilNanos < 0;
    }

    private CompletableFuture<Void> refreshIfOld() {
        if (isRecent()) {
            return CompletableFuture.completedFuture(null);
        }
        long began = nanos.getAsLong();
        return refresh.get()
                .handle((ok, failure) ->
                        failure == null ? began + AGE_MAX.toNanos() : nanos.getAsLong() + AFTER_FAILURE.toNanos())
                .thenAccept(until -> recentUntilNanos = until);
    }
}
