package io.holdfast.node.task;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Begins each step when the future of the previous one is done. While no step has to wait, each runs on the thread that adds it. After a wait,
 * the executor continues in a loop, so that many waiting steps cannot overflow the stack. Any thread.
 */
public final class FutureSequencer {
    private final Executor executor;
    /** Guarded by this object, like {@link #isRunning}. */
    private final Queue<Step> waiting = new ArrayDeque<>(1);

    private boolean isRunning;
    private volatile @Nullable CompletableFuture<Void> empty;

    /** Reports its own failures, and throws nothing. */
    public interface Step {
        /** The next step waits for the future. */
        CompletableFuture<?> run();
    }

    public FutureSequencer(Executor executor) {
        this.executor = executor;
    }

    public void add(Step step) {
        if (addFirst(step)) {
            run();
        }
    }

    /** Like {@link #add}, for a caller that holds a lock. */
    public void handOver(Step step) {
        if (addFirst(step)) {
            executor.execute(this::run);
        }
    }

    /** Returns whether the caller must run the steps. */
    private synchronized boolean addFirst(Step step) {
        waiting.add(step);
        boolean wasRunning = isRunning;
        isRunning = true;
        return !wasRunning;
    }

    private void run() {
        for (Step step = next(); step != null; step = next()) {
            CompletableFuture<?> done = step.run();
            if (!done.isDone()) {
                if (empty == null) {
                    empty = new CompletableFuture<>();
                }
                done.whenCompleteAsync((ok, failure) -> run(), executor);
                return;
            }
        }
    }

    private @Nullable Step next() {
        CompletableFuture<Void> awaited;
        synchronized (this) {
            Step step = waiting.poll();
            if (step != null) {
                return step;
            }
            isRunning = false;
            awaited = empty;
            empty = null;
        }
        if (awaited != null) {
            awaited.complete(null);
        }
        return null;
    }

    /** Null, unless a step has had to wait. Then it completes when all steps are done. */
    public @Nullable CompletableFuture<Void> whenEmpty() {
        return empty;
    }
}
