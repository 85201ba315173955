package io.holdfast.cli;

import io.holdfast.record.WallClock;
import java.time.Duration;
import java.time.Instant;

/** The age at which a test opens a fixture. The test sets the clock of the node, so its result does not depend on the present date. */
enum FixtureAge {
    /** Open transactions have timed out. Snapshots and scheduled records have not. */
    TEN_MINUTES(Duration.ofMinutes(10)),
    /** Snapshots have expired, and scheduled records are due. Leases and retry delays remain: their clock stops with the node. */
    TEN_YEARS(Duration.ofDays(3_653));

    private final Duration age;

    FixtureAge(Duration age) {
        this.age = age;
    }

    /** Call it before the node starts, and {@link #resetClock} after the test. */
    void setClock(Instant written) {
        WallClock.setOffset(Duration.between(Instant.now(), written.plus(age)));
    }

    static void resetClock() {
        WallClock.setOffset(Duration.ZERO);
    }
}
