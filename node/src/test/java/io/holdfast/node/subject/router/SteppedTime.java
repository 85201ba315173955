package io.holdfast.node.subject.router;

import io.holdfast.consensus.Timer;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/** A timer and executor whose tasks run only when the test lets time pass. One thread. */
public final class SteppedTime implements Timer, Executor {
    private record Task(long atNanos, long number, Runnable run) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long count;

    @Override
    public void schedule(Runnable task, long delayNanos) {
        tasks.add(new Task(nowNanos + delayNanos, count++, task));
    }

    @Override
    public void execute(Runnable task) {
        schedule(task, 0);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    /** Runs the tasks that are due now. */
    public void run() {
        pass(Duration.ZERO);
    }

    public void pass(Duration time) {
        long until = nowNanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().atNanos <= until) {
            Task task = tasks.remove();
            nowNanos = Math.max(nowNanos, task.atNanos);
            task.run.run();
        }
        nowNanos = Math.max(nowNanos, until);
    }
}
