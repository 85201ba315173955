package io.holdfast.consensus.queue;

import io.holdfast.internal.v1.GroupRow;
import io.holdfast.v1.Start;
import java.util.List;

/**
 * Where a queue group starts in each partition of its topic. Immutable.
 *
 * @param position as configured. An offset, or the latest record, is meant for the partitions that existed when the group was created. In
 *     later ones, the group starts at the first record
 * @param createdMs when the group was created, on the clock of the metadata's leader
 * @param ends end offset of each partition when the group was created; empty if it was created with another position. Then the append times
 *     of the records decide. They are less exact, because each leader has its own clock
 */
public record GroupStart(Start position, long createdMs, List<Long> ends) {

    public static GroupStart of(GroupRow group) {
        return new GroupStart(group.getConfig().getStart(), group.getCreatedMs(), group.getEndsList());
    }

    /** First offset of the group in a partition. Always within its current log. */
    public long in(QueuePartition partition) {
        int number = partition.group().partition();
        long offset = switch (position.getAtCase()) {
            case OFFSET -> isLater(partition, number) ? 0 : position.getOffset();
            case TIME ->
                partition.offsetAt(position.getTime().getSeconds() * 1000
                        + position.getTime().getNanos() / 1_000_000);
            case LATEST -> latest(partition, number);
            default -> partition.localStart();
        };
        return Math.max(partition.localStart(), Math.min(partition.highWatermark(), offset));
    }

    /** Whether the position can be after the end of the log. The first offset then depends on when the group starts. */
    boolean canBeAhead() {
        return position.hasOffset() || position.hasTime();
    }

    private boolean isLater(QueuePartition partition, int number) {
        return ends.isEmpty() ? partition.offsetAt(createdMs) == 0 : number >= ends.size();
    }

    private long latest(QueuePartition partition, int number) {
        if (ends.isEmpty()) {
            return partition.offsetAt(createdMs);
        }
        return number < ends.size() ? ends.get(number) : 0;
    }
}
