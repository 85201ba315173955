package io.holdfast.node.task;

import io.holdfast.consensus.ThreadPools;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time, in their order, so that their state needs no lock. Unlike Guava's sequential executor, it can run a task on the
 * calling thread. Tasks never nest, and no caller waits for another. While the node stops, tasks are dropped. Any thread.
 */
public class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

    private final Executor pool;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final AtomicBoolean isPoolAsked = new AtomicBoolean();

    public SerialExecutor(Executor pool) {
        this.pool = pool;
    }

    /** The result runs the task on one of its calling threads. All calls during a run cause one more run together. */
    public static Runnable coalescing(Runnable task) {
        return ThreadPools.coalescing(new SerialExecutor(Runnable::run)::run, task);
    }

    /** Leaves the task to the pool, or to a thread that runs tasks already. */
    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        askPool();
    }

    /** Runs the task, and all that wait, on this thread. If another task is running, leaves them to its thread or the pool. */
    public void run(Runnable task) {
        waiting.add(task);
        drain();
    }

    /** Runs only this task on this thread. Returns false, and does nothing, if another task waits or runs. */
    public boolean runIfIdle(Runnable task) {
        if (!waiting.isEmpty() || !isRunning.compareAndSet(false, true)) {
            return false;
        }
        try {
            runLogged(task);
        } finally {
            isRunning.set(false);
            askPool();
        }
        return true;
    }

    /** A thread that runs tasks looks for more after it has cleared {@link #isRunning}. */
    private void askPool() {
        if (waiting.isEmpty() || isRunning.get() || isPoolAsked.getAndSet(true)) {
            return;
        }
        try {
            pool.execute(() -> {
                isPoolAsked.set(false);
                drain();
            });
        } catch (RejectedExecutionException stopping) {
            isPoolAsked.set(false);
            waiting.clear();
        }
    }

    private void drain() {
        while (!waiting.isEmpty() && isRunning.compareAndSet(false, true)) {
            try {
                for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                    runLogged(task);
                }
            } catch (Error e) { // the remaining tasks must still run
                isRunning.set(false);
                askPool();
                throw e;
            }
            isRunning.set(false);
        }
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping");
        } catch (Exception e) { // Netty also throws checked exceptions that it does not declare
            LOG.error("unexpected failure of a task", e);
        }
    }
}
