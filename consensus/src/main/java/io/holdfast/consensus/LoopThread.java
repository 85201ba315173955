package io.holdfast.consensus;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs many replicas, so code on it must not read from disk or wait for a state lock. Netty keeps buffers ready for a thread of
 * this class.
 */
public final class LoopThread extends FastThreadLocalThread {
    private final Executor workers;

    /** @param workers run what could block */
    public LoopThread(String name, Runnable loop, Executor workers) {
        super(loop, name);
        this.workers = workers;
    }

    /** The workers of the calling thread; null if it is no loop, and may block. */
    public static @Nullable Executor workers() {
        return Thread.currentThread() instanceof LoopThread loop ? loop.workers : null;
    }

    /** The same result, but a loop lets a worker complete it. So what follows it may block. */
    public static <T> CompletableFuture<T> offLoop(CompletableFuture<T> result) {
        return result.whenCompleteAsync((value, failure) -> {}, LoopThread::runOffLoop);
    }

    private static void runOffLoop(Runnable task) {
        Executor workers = workers();
        if (workers == null || !ThreadPools.tryExecute(workers, task)) {
            task.run();
        }
    }
}
