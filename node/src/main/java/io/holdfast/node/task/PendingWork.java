package io.holdfast.node.task;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Work that is under way, by key, so that others can wait for its end. A key takes memory only until then. Any thread. */
public final class PendingWork<K> {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Map<K, CompletableFuture<Void>> byKey = new ConcurrentHashMap<>();

    public void add(K key, CompletableFuture<?> work) {
        CompletableFuture<Void> all = byKey.merge(key, work.handle((ok, failure) -> null), CompletableFuture::allOf);
        all.thenRun(() -> byKey.remove(key, all));
    }

    /** Completes when the work that was added before has ended. Never fails. */
    public CompletableFuture<Void> whenDone(K key) {
        return byKey.getOrDefault(key, DONE);
    }
}
