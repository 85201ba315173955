package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Timer;
import io.holdfast.node.task.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Adds a timer to the serial executor of a feed, or of its leader's side. Any thread. */
final class FeedExecutor extends SerialExecutor {
    private final Timer timer;

    FeedExecutor(Executor pool, Timer timer) {
        super(pool);
        this.timer = timer;
    }

    void schedule(Runnable task, long nanos) {
        try {
            timer.schedule(() -> run(task), nanos);
        } catch (RejectedExecutionException stopping) {
            // A node that stops drops its tasks.
        }
    }

    long nanoTime() {
        return timer.nanoTime();
    }
}
