package io.holdfast.protocols.queues.temporary;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A clock that moves when the test says so, and runs its timers on the test's thread. */
final class FakeClock implements QueueClock {
    private final TreeSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::time).thenComparingLong(Timer::number));
    private long now;
    private long numbered;

    private record Timer(long time, long number, Runnable task) {}

    @Override
    public synchronized long now() {
        return now;
    }

    @Override
    public synchronized Future<?> at(long time, Runnable task) {
        Timer timer = new Timer(time, numbered++, task);
        timers.add(timer);
        return new CompletableFuture<Void>() {
            @Override
            public boolean cancel(boolean interrupts) {
                synchronized (FakeClock.this) {
                    return timers.remove(timer);
                }
            }
        };
    }

    void passMillis(long millis) {
        moveTo(now + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    void moveTo(long time) {
        while (!timers.isEmpty() && timers.first().time <= time) {
            Timer timer = timers.first();
            timers.remove(timer);
            now = Math.max(now, timer.time);
            timer.task.run();
        }
        now = time;
    }

    int timers() {
        return timers.size();
    }
}
