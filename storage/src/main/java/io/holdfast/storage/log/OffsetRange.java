package io.holdfast.storage.log;

import java.util.ArrayList;
import java.util.List;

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
}
