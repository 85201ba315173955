package io.holdfast.consensus.queue.state;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.internal.v1.SettledOffsetsRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The state of a snapshot in one partition: the offsets that a group had settled. These are all before a floor, and ranges after it. A range
 * takes 16 bytes. Immutable.
 */
public final class SettledOffsets {
    /** The state in a partition that is newer than the snapshot. */
    public static final SettledOffsets NONE = of(0, List.of());

    private final SettledOffsetsRow row;

    private SettledOffsets(SettledOffsetsRow row) {
        this.row = row;
    }

    /** @param row as {@link #row} has returned it, or {@linkplain #isValid valid} */
    static SettledOffsets of(SettledOffsetsRow row) {
        return new SettledOffsets(row);
    }

    /** @param settled ascending, from the floor on; each includes its lower end and not its upper end */
    private static SettledOffsets of(long floor, Collection<Range<Long>> settled) {
        SettledOffsetsRow.Builder row = SettledOffsetsRow.newBuilder().setFloor(floor);
        long at = floor;
        for (Range<Long> range : settled) {
            if (range.lowerEndpoint() == row.getFloor()) {
                row.setFloor(range.upperEndpoint());
            } else {
                row.addLengths(range.lowerEndpoint() - at).addLengths(length(range));
            }
            at = range.upperEndpoint();
        }
        return new SettledOffsets(row.build());
    }

    /** What a group has settled now. Its dead records count as settled; leased, waiting and parked ones do not. */
    static SettledOffsets of(Progress progress) {
        RangeSet<Long> settled = TreeRangeSet.create(progress.gaps());
        for (StatusRange run : progress.runs().all()) {
            switch (run.status().phase()) {
                case RUN_PHASE_DONE, RUN_PHASE_DEAD -> settled.add(Range.closedOpen(run.from(), run.to()));
                default -> {}
            }
        }
        return of(progress.floor(), settled.asRanges());
    }

    /** Whether a row from outside the cluster describes ascending offsets. */
    public static boolean isValid(SettledOffsetsRow row) {
        long at = row.getFloor();
        for (int i = 0; i < row.getLengthsCount() && at >= 0; i++) {
            at = row.getLengths(i) > 0 ? at + row.getLengths(i) : -1;
        }
        return at >= 0 && row.getLengthsCount() % 2 == 0;
    }

    public SettledOffsetsRow row() {
        return row;
    }

    /** The first unsettled offset. */
    public long floor() {
        return row.getFloor();
    }

    int rangeCount() {
        return row.getLengthsCount() / 2;
    }

    /** The settled ranges after the floor, ascending. */
    List<Range<Long>> ranges() {
        List<Range<Long>> ranges = new ArrayList<>(rangeCount());
        long at = row.getFloor();
        for (int i = 0; i < row.getLengthsCount(); i += 2) {
            long from = at + row.getLengths(i);
            at = from + row.getLengths(i + 1);
            ranges.add(Range.closedOpen(from, at));
        }
        return ranges;
    }

    /** The same state in a log with these bounds. Offsets before its start count as settled, and those from its end on do not. */
    public SettledOffsets within(long startOfLog, long endOfLog) {
        long floor = Math.max(startOfLog, Math.min(floor(), endOfLog));
        return of(
                floor,
                ranges().stream()
                        .filter(range ->
                                Math.max(range.lowerEndpoint(), floor) < Math.min(range.upperEndpoint(), endOfLog))
                        .map(range -> range.intersection(Range.closedOpen(floor, endOfLog)))
                        .toList());
    }

    /** The state with only the longest of its settled ranges. It has all unsettled offsets of this one. */
    public SettledOffsets longest(int rangesMax) {
        return of(
                floor(),
                ranges().stream()
                        .sorted(Comparator.comparingLong(SettledOffsets::length).reversed())
                        .limit(rangesMax)
                        .sorted(Comparator.comparingLong(Range::lowerEndpoint))
                        .toList());
    }

    /** @param endOfLog at least the end of the last settled range */
    public long unsettled(long endOfLog, SkippedOffsets skipped) {
        return skipped.used(floor(), endOfLog)
                - ranges().stream()
                        .mapToLong(range -> skipped.used(range.lowerEndpoint(), range.upperEndpoint()))
                        .sum();
    }

    private static long length(Range<Long> range) {
        return range.upperEndpoint() - range.lowerEndpoint();
    }
}
