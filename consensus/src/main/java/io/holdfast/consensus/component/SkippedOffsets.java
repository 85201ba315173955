package io.holdfast.consensus.component;

import io.holdfast.storage.log.OffsetRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The ranges of offsets that a recovery or a restore has skipped in a log. Counts and limits of records leave them out. Immutable. */
public final class SkippedOffsets {
    public static final SkippedOffsets NONE = new SkippedOffsets(List.of());

    /** Beyond this number, the shortest range is forgotten. Readers still cross it. */
    static final int RANGES_MAX = 64;

    private final List<OffsetRange> ranges;

    private SkippedOffsets(List<OffsetRange> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    /** @param bounds as {@link #bounds} has returned them */
    public static SkippedOffsets of(List<Long> bounds) {
        return new SkippedOffsets(OffsetRange.ofBounds(bounds));
    }

    /** The stored form: the first offset of each range, and the one after it. */
    public List<Long> bounds() {
        return OffsetRange.bounds(ranges);
    }

    /** Adds a range after all others. */
    public SkippedOffsets with(long from, long until) {
        List<OffsetRange> more = new ArrayList<>(ranges);
        if (more.size() == RANGES_MAX) {
            more.remove(Collections.min(more, Comparator.comparingLong(range -> range.until() - range.from())));
        }
        more.add(new OffsetRange(from, until));
        return new SkippedOffsets(more);
    }

    /** In ascending order. */
    public List<OffsetRange> ranges() {
        return ranges;
    }

    /** The parts of the ranges that lie in [from, until). */
    public SkippedOffsets between(long from, long until) {
        return new SkippedOffsets(ranges.stream()
                .filter(range -> Math.max(from, range.from()) < Math.min(until, range.until()))
                .map(range -> new OffsetRange(Math.max(from, range.from()), Math.min(until, range.until())))
                .toList());
    }

    /** How many offsets in [from, until) were skipped. */
    public long within(long from, long until) {
        long skipped = 0;
        for (OffsetRange range : ranges) {
            skipped += Math.max(0, Math.min(until, range.until()) - Math.max(from, range.from()));
        }
        return skipped;
    }

    /** How many offsets in [from, until) were not skipped. */
    public long used(long from, long until) {
        return Math.max(0, until - from) - within(from, until);
    }
}
