package io.holdfast.consensus.schedule;

import io.holdfast.internal.v1.ScheduleKey;
import java.util.Comparator;

/**
 * A record's position in its partition's schedule: ordered by due time, then by arrival.
 *
 * @param dueMs milliseconds since 1970, not negative
 * @param number increases with each record that the partition schedules
 */
public record SchedulePosition(long dueMs, long number) implements Comparable<SchedulePosition> {
    public static final SchedulePosition FIRST = new SchedulePosition(0, 0);
    /** The due time of all prepared records: the last second of the year 9999. */
    public static final long NEVER_MS = 253_402_300_799_000L;

    private static final Comparator<SchedulePosition> ORDER =
            Comparator.comparingLong(SchedulePosition::dueMs).thenComparingLong(SchedulePosition::number);

    public static SchedulePosition of(ScheduleKey key) {
        return new SchedulePosition(key.getDueMs(), key.getNumber());
    }

    public static SchedulePosition prepared(long number) {
        return new SchedulePosition(NEVER_MS, number);
    }

    public boolean isPrepared() {
        return dueMs == NEVER_MS;
    }

    public ScheduleKey toKey() {
        return ScheduleKey.newBuilder().setDueMs(dueMs).setNumber(number).build();
    }

    /** The smallest position after this one. */
    public SchedulePosition next() {
        return new SchedulePosition(dueMs, number + 1);
    }

    @Override
    public int compareTo(SchedulePosition other) {
        return ORDER.compare(this, other);
    }
}
