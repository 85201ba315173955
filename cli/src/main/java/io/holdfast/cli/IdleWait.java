package io.holdfast.cli;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a member of a group has got all records that are there for it. A pause shows this only if the leaders could deliver during
 * it, and have no backlog for the member: a busy node or the tier can be slow. One thread.
 */
final class IdleWait {
    /** Longer than a client takes to find out that a node is unreachable. */
    private static final Duration FOR_FIRST_RECORD = Duration.ofSeconds(10);

    private static final Duration FOR_NEXT_RECORD = Duration.ofSeconds(1);

    /** Longer than a consumer stays with a silent node. */
    private static final Duration AFTER_FAILOVER = Duration.ofSeconds(20);

    private static final Duration FOR_BACKLOG = Duration.ofMinutes(1);

    private final Supplier<List<Integer>> leaders;
    private final Runnable awaitLeaders;
    private final BooleanSupplier hasBacklog;
    private final LongSupplier clock;
    private List<Integer> knownLeaders;
    private long idleEndNanos;
    private long failoverEndNanos;
    private long backlogEndNanos;
    /** Since the last record. Leaders that are always slow must not make the wait endless. */
    private boolean isExtended;

    /** @param awaitLeaders returns when each leader has answered, and throws if one does not */
    IdleWait(Supplier<List<Integer>> leaders, Runnable awaitLeaders, BooleanSupplier hasBacklog, LongSupplier clock) {
        this.hasBacklog = hasBacklog;
        this.leaders = leaders;
        this.awaitLeaders = awaitLeaders;
        this.clock = clock;
        knownLeaders = leaders.get();
        failoverEndNanos = clock.getAsLong();
        idleEndNanos = failoverEndNanos + FOR_FIRST_RECORD.toNanos();
        backlogEndNanos = failoverEndNanos + FOR_BACKLOG.toNanos();
    }

    void noteRecords() {
        idleEndNanos = clock.getAsLong() + FOR_NEXT_RECORD.toNanos();
        backlogEndNanos = clock.getAsLong() + FOR_BACKLOG.toNanos();
        isExtended = false;
    }

    /** Can block. Throws if a leader does not answer, or does not deliver its backlog. */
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
            return !awaitsBacklog(answered);
        }
        knownLeaders = present;
        failoverEndNanos = answered + AFTER_FAILOVER.toNanos();
        isExtended = true;
        return false;
    }

    private boolean awaitsBacklog(long now) {
        if (!hasBacklog.getAsBoolean()) {
            return false;
        }
        if (now - backlogEndNanos >= 0) {
            throw new HoldfastException(
                    ErrorReason.UNAVAILABLE,
                    WriteOutcome.NOT_APPLIED,
                    "try again, or run holdfast doctor: the group has more records, but none has arrived for "
                            + FOR_BACKLOG.toSeconds() + " s");
        }
        idleEndNanos = clock.getAsLong() + FOR_NEXT_RECORD.toNanos();
        return true;
    }
}
