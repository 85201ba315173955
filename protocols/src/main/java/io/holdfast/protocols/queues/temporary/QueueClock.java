package io.holdfast.protocols.queues.temporary;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The time of temporary AMQP and STOMP queues, in nanoseconds since the start of the clock. Any thread. */
interface QueueClock {
    long now();

    /** Runs the task on another thread. A task that was cancelled takes no memory. */
    Future<?> at(long time, Runnable task);

    static QueueClock of(ScheduledExecutorService timer, Executor executor) {
        long start = System.nanoTime();
        return new QueueClock() {
            @Override
            public long now() {
                return System.nanoTime() - start;
            }

            @Override
            public Future<?> at(long time, Runnable task) {
                try {
                    return timer.schedule(() -> executor.execute(task), time - now(), TimeUnit.NANOSECONDS);
                } catch (RejectedExecutionException nodeHasStopped) {
                    return new CompletableFuture<>();
                }
            }
        };
    }
}
