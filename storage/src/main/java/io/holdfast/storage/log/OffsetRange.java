package io.holdfast.storage.log;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The offsets from {@code from} to before {@code until}. */
public record OffsetRange(long from, long until) {
    public OffsetRange {
        if (from < 0 || until <= from) {
            throw new IllegalArgumentException("no offsets from " + from + " to before " + until);
        }
    }

    /** The fewest ranges with exactly these ascending offsets. */
    public static List<OffsetRange> covering(long[] offsets) {
        List<OffsetRange> ranges = new ArrayList<>();
        for (int first = 0, i = 1; i <= offsets.length; i++) {
            if (i == offsets.length || offsets[i] != offsets[i - 1] + 1) {
                ranges.add(new OffsetRange(offsets[first], offsets[i - 1] + 1));
                first = i;
            }
        }
        return ranges;
    }

    /** The stored form of ranges: the first offset of each, and the one after it. */
    public static List<Long> bounds(List<OffsetRange> ranges) {
        return ranges.stream()
                .flatMap(range -> Stream.of(range.from(), range.until()))
                .toList();
    }

    /** The opposite of {@link #bounds}. */
    public static List<OffsetRange> ofBounds(List<Long> bounds) {
        return IntStream.range(0, bounds.size() / 2)
                .mapToObj(i -> new OffsetRange(bounds.get(2 * i), bounds.get(2 * i + 1)))
                .toList();
    }
}
