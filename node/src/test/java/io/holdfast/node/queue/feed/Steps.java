package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

/** Tasks and time that pass only when a test says so. One thread. */
public final class Steps implements Executor, Timer {
    private record Timed(long atNanos, Runnable task) {}

    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Timed> timed = new ArrayList<>();
    private long nowNanos;

    FeedExecutor newSerial() {
        return new FeedExecutor(this, this);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        timed.add(new Timed(nowNanos + delayNanos, task));
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    public void runAll() {
        for (int count = 0; !tasks.isEmpty(); count++) {
            if (count == 1_000_000) {
                throw new AssertionError("the tasks do not come to rest");
            }
            tasks.remove(0).run();
        }
    }

    void runOne(Random random) {
        if (!tasks.isEmpty()) {
            tasks.remove(random.nextInt(tasks.size())).run();
        }
    }

    /** Makes the tasks that become due ready to run. */
    public void pass(Duration time) {
        nowNanos += time.toNanos();
        timed.removeIf(one -> one.atNanos <= nowNanos && tasks.add(one.task));
    }
}
