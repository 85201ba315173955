package io.holdfast.node.request;

import java.util.concurrent.TimeUnit;

/** Measures the time between the rounds of a task, without long pauses of the node: no client can show its interest in these. One thread at a time. */
public final class RunningTime {
    private static final long ROUND_MS_MAX = 500;

    private long lastNanos = System.nanoTime();

    /** The time since the last call. */
    public long lapMs() {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastNanos);
        lastNanos += TimeUnit.MILLISECONDS.toNanos(elapsedMs);
        return Math.min(elapsedMs, ROUND_MS_MAX);
    }
}
