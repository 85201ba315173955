package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.QueueAdvance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The records that a selective group wants, among the offsets {@code [from, until)}. Any other offset may be wanted. Immutable. */
public final class MatchingOffsets {
    /** For a group that wants all records, or whose search has not begun. */
    static final MatchingOffsets UNKNOWN = new MatchingOffsets(0, 0, new long[0]);

    /** Most ranges that one operation keeps, so that it takes about 10 KiB at most. */
    static final int ADVANCE_RANGES_MAX = 2000;

    private final long from;
    private final long until;
    private final long[] offsets;

    /** @param offsets ascending; the caller does not change them afterwards */
    public MatchingOffsets(long from, long until, long[] offsets) {
        this.from = from;
        this.until = until;
        this.offsets = offsets;
    }

    long begins() {
        return from;
    }

    /** The first offset from the cursor on of which it is unknown whether the group wants it. */
    long until(long cursor) {
        return cursor < from ? cursor : Math.max(cursor, until);
    }

    /** The first offset from the cursor on that the group may want. */
    long first(long cursor) {
        int index = indexOf(cursor);
        return cursor < from || index == offsets.length ? until(cursor) : offsets[index];
    }

    /** Number of matches in {@code [cursor, until(cursor))}. */
    int count(long cursor) {
        return cursor < from ? 0 : offsets.length - indexOf(cursor);
    }

    /** Drops the matches before the cursor, and adds those that were found from {@code until(cursor)} on. */
    MatchingOffsets continued(long cursor, MatchingOffsets later) {
        int kept = count(cursor);
        long[] all = Arrays.copyOfRange(offsets, offsets.length - kept, offsets.length + later.offsets.length);
        System.arraycopy(later.offsets, 0, all, kept, later.offsets.length);
        return new MatchingOffsets(cursor, later.until, all);
    }

    /** The ranges without the offsets that the group is known not to want. */
    List<StatusRange> narrow(List<StatusRange> ranges) {
        return narrow(ranges, Integer.MAX_VALUE);
    }

    /** @param max the result may end after this many matches */
    List<StatusRange> narrow(List<StatusRange> ranges, long max) {
        List<StatusRange> narrowed = new ArrayList<>();
        long left = max;
        for (StatusRange range : ranges) {
            if (range.from() < from) {
                narrowed.add(new StatusRange(range.from(), Math.min(range.to(), from), range.status()));
            }
            int end = indexOf(range.to());
            int index = indexOf(range.from());
            while (index < end) {
                if (left <= 0) {
                    return narrowed;
                }
                int length = consecutive(index, end);
                narrowed.add(new StatusRange(offsets[index], offsets[index] + length, range.status()));
                index += length;
                left -= length;
            }
            if (range.to() > until) {
                narrowed.add(new StatusRange(Math.max(range.from(), until), range.to(), range.status()));
            }
        }
        return narrowed;
    }

    /**
     * The operation that moves the cursor to the first offset from {@code target} on that the group may want. It stops earlier after {@link
     * #ADVANCE_RANGES_MAX} ranges of matches, and at {@link #until}.
     */
    QueueAdvance advance(long cursor, long target) {
        QueueAdvance.Builder advance = QueueAdvance.newBuilder().setFrom(cursor);
        int end = cursor < from ? 0 : indexOf(target);
        int index = indexOf(cursor);
        long at = cursor;
        while (index < end && advance.getLengthsCount() < 2 * ADVANCE_RANGES_MAX) {
            int length = consecutive(index, end);
            advance.addLengths(offsets[index] - at).addLengths(length);
            at = offsets[index] + length;
            index += length;
        }
        return advance.addLengths(first(at) - at).build();
    }

    /** The cursor after the operation. */
    static long end(QueueAdvance advance) {
        long end = advance.getFrom();
        for (int i = 0; i < advance.getLengthsCount(); i++) {
            end += advance.getLengths(i);
        }
        return end;
    }

    private int consecutive(int index, int end) {
        int length = 1;
        while (index + length < end && offsets[index + length] == offsets[index] + length) {
            length++;
        }
        return length;
    }

    /** Index of the first match at or after the offset. */
    private int indexOf(long offset) {
        int index = Arrays.binarySearch(offsets, offset);
        return index >= 0 ? index : -index - 1;
    }
}
