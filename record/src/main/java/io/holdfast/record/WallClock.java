package io.holdfast.record;

import java.time.Duration;
import java.time.Instant;

/** The time of day for the nodes and backups of this process: the time that they store, and compare with stored times. Any thread. */
public final class WallClock {
    private static volatile long offsetMs;

    private WallClock() {}

    public static long millis() {
        return System.currentTimeMillis() + offsetMs;
    }

    public static Instant now() {
        return Instant.now().plusMillis(offsetMs);
    }

    /** Sets how far this clock is ahead of the system's. Only tests call it, to open stored data at a chosen date. */
    public static void setOffset(Duration offset) {
        offsetMs = offset.toMillis();
    }
}
