package io.holdfast.node.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks one at a time, in their order: on a pool, or on the calling thread if no other task waits or runs. Any thread. */
final class OrderedTasks implements Executor {
    private final Executor pool;

    // Guarded by this object.
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isBusy;

    OrderedTasks(Executor pool) {
        this.pool = pool;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (isBusy) {
                return;
            }
            isBusy = true;
        }
        pool.execute(this::drain);
    }

    /** Returns false, and does nothing, if another task waits or runs. Tasks that arrive meanwhile run on the pool. */
    boolean runIfIdle(Runnable task) {
        synchronized (this) {
            if (isBusy) {
                return false;
            }
            isBusy = true;
        }
        try {
            task.run();
        } finally {
            passOn();
        }
        return true;
    }

    private void drain() {
        try {
            for (Runnable task = next(); task != null; task = next()) {
                task.run();
            }
        } finally {
            passOn();
        }
    }

    private synchronized @Nullable Runnable next() {
        return waiting.poll();
    }

    private void passOn() {
        synchronized (this) {
            isBusy = !waiting.isEmpty();
            if (!isBusy) {
                return;
            }
        }
        pool.execute(this::drain);
    }
}
