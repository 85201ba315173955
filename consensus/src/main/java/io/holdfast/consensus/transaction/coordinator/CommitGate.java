package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Lets the commits of a shard wait while a backup takes its cut, and counts those that pass. In memory only. Any thread. */
final class CommitGate {
    private final Timer timer;
    private final Map<Long, CompletableFuture<Void>> pauses = new HashMap<>();
    private final Set<CompletableFuture<?>> inFlight = ConcurrentHashMap.newKeySet();
    private long passed;

    CommitGate(Timer timer) {
        this.timer = timer;
    }

    /** Runs a commit after the pauses that exist now. It does not wait for later ones, so that backups cannot starve it. */
    <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> commit) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        return enter(answered).thenCompose(ok -> commit.get()).whenComplete((result, failure) -> {
            inFlight.remove(answered);
            answered.complete(null);
        });
    }

    private synchronized CompletableFuture<Void> enter(CompletableFuture<Void> answered) {
        return CompletableFuture.allOf(pauses.values().toArray(CompletableFuture[]::new))
                .thenRun(() -> count(answered));
    }

    private synchronized void count(CompletableFuture<Void> answered) {
        passed++;
        inFlight.add(answered);
    }

    /** Completes with the number of commits that have passed, when they are answered. */
    synchronized CompletableFuture<Long> pause(long id, Duration limit) {
        pauses.putIfAbsent(id, new CompletableFuture<>());
        timer.schedule(() -> resume(id), limit.toNanos());
        long before = passed;
        return CompletableFuture.allOf(inFlight.toArray(CompletableFuture[]::new))
                .thenApply(ok -> before);
    }

    /** Returns the number of commits that had passed before this call. */
    long resume(long id) {
        long before;
        CompletableFuture<Void> pause;
        synchronized (this) {
            before = passed;
            pause = pauses.remove(id);
        }
        if (pause != null) {
            pause.complete(null);
        }
        return before;
    }
}
