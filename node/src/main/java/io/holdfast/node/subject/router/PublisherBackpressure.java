package io.holdfast.node.subject.router;

import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks the reasons for which one publisher must pause. Any thread. */
final class PublisherBackpressure {
    private final Router router;
    private final Supplier<RequestContext> contexts;

    // Each is null or done while it does not hold.
    private volatile @Nullable CompletableFuture<Void> forMemory;
    private volatile @Nullable CompletableFuture<Void> forLimits;
    private volatile @Nullable CompletableFuture<Void> forSubscribers;

    PublisherBackpressure(Router router, Supplier<RequestContext> contexts) {
        this.router = router;
        this.contexts = contexts;
    }

    /** @param limited the user, if the user has rate limits */
    void count(@Nullable Principal limited, int messageBytes) {
        if (limited != null && router.rates.countMessage(limited, messageBytes) && !holds(forLimits)) {
            forLimits = router.rates.nextMessage(contexts.get()).exceptionally(gone -> null);
        }
    }

    /** For what the user has published elsewhere. */
    void forEarlierUsage() {
        if (router.node.access().isEnforced()) {
            forLimits = CompletableFuture.completedFuture(contexts)
                    .thenCompose(source -> router.rates.nextMessage(source.get()))
                    .exceptionally(gone -> null);
        }
    }

    void forMemory(@Nullable CompletableFuture<Void> room) {
        forMemory = room;
    }

    void forSubscribers(int millis) {
        if (!holds(forSubscribers)) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            router.timer.schedule(() -> over.complete(null), TimeUnit.MILLISECONDS.toNanos(millis));
            forSubscribers = over;
        }
    }

    @Nullable
    CompletableFuture<Void> ofSubscribers() {
        return forSubscribers;
    }

    /** Null if no reason holds. */
    @Nullable
    CompletableFuture<Void> all() {
        return both(both(both(null, forMemory), forLimits), forSubscribers);
    }

    static @Nullable CompletableFuture<Void> both(
            @Nullable CompletableFuture<Void> others, @Nullable CompletableFuture<Void> reason) {
        if (!holds(reason)) {
            return others;
        }
        return others == null ? reason : CompletableFuture.allOf(others, reason);
    }

    private static boolean holds(@Nullable CompletableFuture<Void> reason) {
        return reason != null && !reason.isDone();
    }
}
