package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Timer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one object one at a time, in their order, so that the object needs no locks. A task that a task adds runs after it.
 * While the node stops, tasks are dropped. Any thread.
 */
final class Serial {
    private static final Logger LOG = LoggerFactory.getLogger(Serial.class);

    private final Executor pool;
    private final Timer timer;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();

    Serial(Executor pool, Timer timer) {
        this.pool = pool;
        this.timer = timer;
    }

    /** Runs the task on this thread, unless another task is running. */
    void run(Runnable task) {
        tasks.add(task);
        drain();
    }

    /** Never runs the task within this call. */
    void submit(Runnable task) {
        tasks.add(task);
        if (isRunning.get()) { // that thread looks for tasks when it has ended
            return;
        }
        try {
            pool.execute(this::drain);
        } catch (RejectedExecutionException stopping) {
            tasks.clear();
        }
    }

    void schedule(Runnable task, long nanos) {
        try {
            timer.schedule(() -> run(task), nanos);
        } catch (RejectedExecutionException stopping) {
            tasks.clear();
        }
    }

    long nanoTime() {
        return timer.nanoTime();
    }

    private void drain() {
        while (!tasks.isEmpty() && isRunning.compareAndSet(false, true)) {
            try {
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    runLogged(task);
                }
            } finally {
                isRunning.set(false);
            }
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping");
        } catch (RuntimeException e) {
            LOG.error("unexpected failure while serving the consumers of a queue", e);
        }
    }

    /** The future of work that may throw. */
    static <T> CompletableFuture<T> caught(Supplier<CompletableFuture<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
