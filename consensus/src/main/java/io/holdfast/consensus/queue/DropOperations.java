package io.holdfast.consensus.queue;

import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueDiscard;
import io.holdfast.internal.v1.QueueDrop;
import io.holdfast.internal.v1.QueueOperation;
import java.util.ArrayList;
import java.util.List;

/** Makes the operations that take expired or overflowing records out of a group's backlog. Any thread; reads from disk. */
final class DropOperations {
    /** Most ranges, and most new dead letters, of one entry. */
    static final int AT_ONCE = 1000;

    private DropOperations() {}

    /**
     * The operations for the first of these records, in their order.
     *
     * @param lettersMax most dead letters to make
     */
    static List<QueueOperation> of(
            long groupId,
            BacklogPolicy policy,
            List<OffsetRange> ranges,
            DeathCause cause,
            int lettersMax,
            RecordCache.View records) {
        if (!policy.keepsDropped()) {
            return ranges.isEmpty() ? List.of() : List.of(discard(groupId, ranges));
        }
        List<OffsetRange> dying = new ArrayList<>();
        List<OffsetRange> gone = new ArrayList<>();
        int left = lettersMax;
        for (OffsetRange range : ranges) {
            for (long offset = range.getFrom(); offset < range.getTo() && left > 0; left--) {
                boolean exists = records.at(offset) != null;
                long to = exists ? offset + 1 : Math.max(offset + 1, records.endOfGap(offset));
                add(exists ? dying : gone, offset, to);
                offset = to;
            }
        }
        List<QueueOperation> operations = new ArrayList<>();
        if (!dying.isEmpty()) {
            QueueDrop.Builder drop =
                    QueueDrop.newBuilder().addAllRanges(dying).setCause(cause).setRoutesDead(policy.routesDead());
            operations.add(QueueCoordinator.operation(groupId).setDrop(drop).build());
        }
        if (!gone.isEmpty()) {
            operations.add(discard(groupId, gone));
        }
        return operations;
    }

    private static QueueOperation discard(long groupId, List<OffsetRange> ranges) {
        return QueueCoordinator.operation(groupId)
                .setDiscard(QueueDiscard.newBuilder().addAllRanges(ranges))
                .build();
    }

    private static void add(List<OffsetRange> ranges, long from, long to) {
        int last = ranges.size() - 1;
        if (last >= 0 && ranges.get(last).getTo() == from) {
            ranges.set(last, range(ranges.get(last).getFrom(), to));
        } else {
            ranges.add(range(from, to));
        }
    }

    static OffsetRange range(long from, long to) {
        return OffsetRange.newBuilder().setFrom(from).setTo(to).build();
    }
}
