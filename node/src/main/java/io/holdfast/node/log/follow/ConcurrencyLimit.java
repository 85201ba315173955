package io.holdfast.node.log.follow;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Limits the number of calls in progress. The others wait in their order; callers bound how many they add. Any thread. */
public final class ConcurrencyLimit {
    private final Executor executor;

    // Guarded by this object.
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int free;

    public ConcurrencyLimit(int callsMax, Executor executor) {
        this.free = callsMax;
        this.executor = executor;
    }

    /** Makes the call on the executor when its turn has come. */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(ok -> call.get()).whenComplete((value, failure) -> pass());
        Runnable begin = () -> turn.complete(null);
        synchronized (this) {
            if (free == 0) {
                waiting.add(begin);
                return result.copy();
            }
            free--;
        }
        executor.execute(begin);
        return result.copy(); // a cancelled result would not pass its turn on
    }

    private void pass() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                free++;
                return;
            }
        }
        executor.execute(next);
    }
}
