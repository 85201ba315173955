package io.holdfast.consensus;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares a call among callers that need a result from after the time they asked. A caller that arrives while a call is running gets the
 * result of the next one, which starts later. At most two calls are therefore in progress, however many callers there are. Any thread.
 */
public final class SharedCall<T> {
    private final Supplier<CompletableFuture<T>> call;
    /** Guarded by this object, like {@link #next}. */
    private @Nullable CompletableFuture<T> running;

    private @Nullable CompletableFuture<T> next;

    public SharedCall(Supplier<CompletableFuture<T>> call) {
        this.call = call;
    }

    /** The result of a call that starts now or later. */
    public CompletableFuture<T> ask() {
        CompletableFuture<T> mine;
        synchronized (this) {
            if (running != null) {
                if (next == null) {
                    next = new CompletableFuture<>();
                }
                return next;
            }
            mine = new CompletableFuture<>();
            running = mine;
        }
        start(mine);
        return mine;
    }

    private void start(CompletableFuture<T> asked) {
        FutureFailures.caught(call).whenComplete((answer, failure) -> {
            CompletableFuture<T> waiting;
            synchronized (this) {
                waiting = next;
                running = waiting;
                next = null;
            }
            if (waiting != null) {
                start(waiting);
            }
            FutureFailures.completeOrFail(asked, answer, failure);
        });
    }
}
