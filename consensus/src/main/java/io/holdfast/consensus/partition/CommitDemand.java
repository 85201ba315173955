package io.holdfast.consensus.partition;

import java.util.concurrent.TimeUnit;

/** Whether a replica has readers that must learn of each commit at once. Any thread. Not stored. */
final class CommitDemand {
    /** A reader that has just got records will soon wait again. */
    private static final long AFTER_READ_NANOS = TimeUnit.SECONDS.toNanos(2);

    private volatile long untilNanos = System.nanoTime();

    /** Keeps the demand for a short time. */
    void renew() {
        untilNanos = System.nanoTime() + AFTER_READ_NANOS;
    }

    boolean exists() {
        return untilNanos - System.nanoTime() > 0;
    }
}
