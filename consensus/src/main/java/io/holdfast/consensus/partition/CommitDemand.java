package io.holdfast.consensus.partition;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Whether a replica has readers that must learn of each commit at once. Any thread. Not stored. */
final class CommitDemand {
    /** A reader that has just got records will soon wait again. */
    private static final long AFTER_READ_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Set<Object> holders = ConcurrentHashMap.newKeySet();
    private volatile long untilNanos = System.nanoTime();

    /** Keeps the demand until the result is run. */
    Runnable hold() {
        Object holder = new Object();
        holders.add(holder);
        return () -> holders.remove(holder);
    }

    /** Keeps the demand for a short time. */
    void renew() {
        untilNanos = System.nanoTime() + AFTER_READ_NANOS;
    }

    boolean exists() {
        return !holders.isEmpty() || untilNanos - System.nanoTime() > 0;
    }
}
