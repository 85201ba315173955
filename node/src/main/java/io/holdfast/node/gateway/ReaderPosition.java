package io.holdfast.node.gateway;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.util.Iterator;
import java.util.List;

/** Which offsets a reader without a group has yet to deliver, and which its client has not acknowledged. One thread. */
final class ReaderPosition {
    /** Beyond that, the oldest gap is forgotten, so a redelivery repeats messages that were acknowledged. */
    static final int RANGES_MAX = 64;

    static final int BYTES_MAX = 16 << 10;

    private final RangeSet<Long> unacknowledged = TreeRangeSet.create();
    private final RangeSet<Long> again = TreeRangeSet.create();
    private long deliveredUntil;

    ReaderPosition(long start) {
        deliveredUntil = start;
    }

    /** Takes the next record of a read. Returns whether the client must get it. */
    boolean take(long offset) {
        boolean isDue = offset >= deliveredUntil || (again.contains(offset) && unacknowledged.contains(offset));
        again.remove(Range.lessThan(offset + 1));
        if (offset >= deliveredUntil) {
            deliveredUntil = offset + 1;
            unacknowledged.add(only(offset));
            bound(unacknowledged);
        }
        return isDue;
    }

    void acknowledge(long offset, boolean isCumulative) {
        if (offset < deliveredUntil) {
            unacknowledged.remove(isCumulative ? Range.lessThan(offset + 1) : only(offset));
            bound(unacknowledged);
        }
    }

    /** Returns the offset from which to read. No offsets stand for all that are not acknowledged. */
    long redeliver(List<Long> offsets) {
        if (offsets.isEmpty()) {
            again.addAll(unacknowledged);
        }
        offsets.stream().filter(unacknowledged::contains).forEach(offset -> again.add(only(offset)));
        bound(again);
        return first(again);
    }

    long firstUnacknowledged() {
        return first(unacknowledged);
    }

    private long first(RangeSet<Long> offsets) {
        return offsets.isEmpty() ? deliveredUntil : offsets.span().lowerEndpoint();
    }

    private static Range<Long> only(long offset) {
        return Range.closedOpen(offset, offset + 1);
    }

    private static void bound(RangeSet<Long> offsets) {
        while (offsets.asRanges().size() > RANGES_MAX) {
            Iterator<Range<Long>> ranges = offsets.asRanges().iterator();
            offsets.add(ranges.next().span(ranges.next()));
        }
    }
}
