package io.holdfast.node.request;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Runs a task regularly on an executor, never twice at the same time. The timer's thread only starts it. Tasks with related intervals are
 * due at the same moments, so that the timer runs less often.
 */
public final class RepeatedTask implements AutoCloseable {
    private static final long ROUND_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final Runnable task;
    private final BooleanSupplier isNeeded;
    private final Executor executor;
    private final ScheduledFuture<?> schedule;
    private final AtomicBoolean running = new AtomicBoolean();

    public RepeatedTask(Runnable task, long periodMs, Executor executor, ScheduledExecutorService timer) {
        this(task, () -> true, periodMs, executor, timer);
    }

    /** @param isNeeded skips a round if it returns false, which avoids using a thread of the executor; called on the timer's thread */
    public RepeatedTask(
            Runnable task, BooleanSupplier isNeeded, long periodMs, Executor executor, ScheduledExecutorService timer) {
        this.task = task;
        this.isNeeded = isNeeded;
        this.executor = executor;
        long period = TimeUnit.MILLISECONDS.toNanos(periodMs);
        long untilNext = period - Math.floorMod(System.nanoTime(), period);
        schedule = timer.scheduleAtFixedRate(this::hand, untilNext, period, TimeUnit.NANOSECONDS);
    }

    /** The part of the time between two rounds in which this node was running. For a task that has several rounds per second. */
    public static long runningNanos(long betweenRoundsNanos) {
        return Math.min(betweenRoundsNanos, ROUND_NANOS_MAX);
    }

    private void hand() {
        if (isNeeded.getAsBoolean() && running.compareAndSet(false, true)) {
            executor.execute(() -> {
                try {
                    task.run();
                } finally {
                    running.set(false);
                }
            });
        }
    }

    @Override
    public void close() {
        schedule.cancel(false);
    }
}
