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
    /** Together they outlast an election. */
    private static final int ATTEMPTS_TO_PROVE = 3;

    private final Supplier<CompletableFuture<Void>> refresh;
    private final LongSupplier nanos;
    private final SharedCall<Void> refreshes = new SharedCall<>(this::refreshIfOld);
    private volatile long recentUntilNanos;
    private volatile long provenUntilNanos;

    RecentMetadata(Supplier<CompletableFuture<Void>> refresh, LongSupplier nanos) {
        this.refresh = refresh;
        this.nanos = nanos;
        this.recentUntilNanos = nanos.getAsLong();
        this.provenUntilNanos = recentUntilNanos;
    }

    /** Completes when the metadata are recent, or could not be refreshed. */
    public CompletableFuture<Void> ensure() {
        return isRecent() ? CompletableFuture.completedFuture(null) : refreshes.ask();
    }

    public boolean isRecent() {
        return nanos.getAsLong() - recentUntilNanos < 0;
    }

    /** Whether they are recent by a refresh that has succeeded. */
    public boolean isProven() {
        return nanos.getAsLong() - provenUntilNanos < 0;
    }

    /** Completes when the node knows all that was decided before the call. Otherwise it fails with UNAVAILABLE. */
    public CompletableFuture<Void> prove() {
        CompletableFuture<Void> proof = refreshNow();
        for (int i = 1; i < ATTEMPTS_TO_PROVE; i++) {
            proof = proof.exceptionallyCompose(failure -> refreshNow());
        }
        return proof;
    }

    private CompletableFuture<Void> refreshIfOld() {
        return isRecent()
                ? CompletableFuture.completedFuture(null)
                : refreshNow().exceptionally(failure -> {
                    recentUntilNanos = nanos.getAsLong() + AFTER_FAILURE.toNanos();
                    return null;
                });
    }

    private CompletableFuture<Void> refreshNow() {
        long until = nanos.getAsLong() + AGE_MAX.toNanos();
        return refresh.get().thenRun(() -> {
            provenUntilNanos = until;
            recentUntilNanos = until;
        });
    }
}
