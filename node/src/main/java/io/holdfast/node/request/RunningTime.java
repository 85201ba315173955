package io.holdfast.node.request;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures the time between the rounds of a task, without long pauses of the node: no client can show its interest in these. One thread at a time. */
public final class RunningTime {
    private final LongSupplier nanoTime;
    private long lastNanos;

    public RunningTime(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        lastNanos = nanoTime.getAsLong();
    }

    /** The time since the last call. */
    public long lapMs() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - lastNanos);
        long elapsedNanos = TimeUnit.MILLISECONDS.toNanos(elapsedMs);
        lastNanos += elapsedNanos;
        return TimeUnit.NANOSECONDS.toMillis(RepeatedTask.runningNanos(elapsedNanos));
    }
}
