package io.holdfast.cli;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a member of a group has got all records that are there for it. A pause shows this only if the leaders could deliver during
 * it. One thread.
 */
final class IdleWait {
    /** Longer than a client takes to find out that a node is unreachable. */
    private static final Duration FOR_FIRST_RECORD = Duration.ofSeconds(10);

    private static final Duration FOR_NEXT_RECORD = Duration.ofSeconds(1);

    /** Longer than a consumer stays with a silent node. */
    private static final Duration AFTER_FAILOVER = Duration.ofSeconds(20);

    private final Supplier<List<Integer>> leaders;
    private final Runnable awaitLeaders;
    private final LongSupplier clock;
    private List<Integer> knownLeaders;
    private long idleEndNanos;
    private long failoverEndNanos;
    /** Since the last record. Leaders that are always slow must not make the wait endless. */
    private boolean isExtended;

    /** @param awaitLeaders returns when each leader has answered, and throws if one does not */
    IdleWait(Supplier<List<Integer>> leaders, Runnable awaitLeaders, LongSupplier clock) {
        this.leaders = leaders;
        this.awaitLeaders = awaitLeaders;
        this.clock = clock;
        knownLeaders = leaders.get();
        failoverEndNanos = clock.getAsLong();
        idleEndNanos = failoverEndNanos + FOR_FIRST_RECORD.toNanos();
    }

    void noteRecords() {
        idleEndNanos = clock.getAsLong() + FOR_NEXT_RECORD.toNanos();
        isExtended = false;
    }

    /** Can block. Throws if a leader does not answer. */
    boolean isOver() {
        long asked = clock.getAsLong();
        if (asked - idleEndNanos < 0 || asked - failoverEndNanos < 0) {
            return false;
        }
        awaitLeaders.run();
        List<Integer> present = leaders.get();
        long answered = clock.getAsLong();
        boolean needsNoMoreTime = isExtended || answered - asked < FOR_NEXT_RECORD.toNanos();
        if (present.equals(knownLeaders) && needsNoMoreTime) {
            return true;
        }
        knownLeaders = present;
        failoverEndNanos = answered + AFTER_FAILOVER.toNanos();
        isExtended = true;
        return false;
    }
}
