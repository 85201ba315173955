package io.holdfast.consensus.stream;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/** Ascending offsets. Adding a last one and removing the first one take constant time. Not thread-safe. */
final class SortedOffsets {
    private long[] offsets;
    private int from;
    private int until;

    /** @param steps each is the difference to the offset before */
    SortedOffsets(List<Long> steps) {
        offsets = Longs.toArray(steps);
        until = offsets.length;
        for (int i = 1; i < until; i++) {
            offsets[i] += offsets[i - 1];
        }
    }

    void forEachStep(LongConsumer visitor) {
        for (int i = from; i < until; i++) {
            visitor.accept(offsets[i] - (i == from ? 0 : offsets[i - 1]));
        }
    }

    void add(long last) {
        if (until == offsets.length) {
            offsets = Arrays.copyOfRange(offsets, from, until + size() + 1);
            until -= from;
            from = 0;
        }
        offsets[until++] = last;
    }

    /** @param offset one of them */
    void remove(long offset) {
        System.arraycopy(offsets, from, offsets, from + 1, indexOf(offset) - from);
        from++;
    }

    /** The first offset from this one on, or {@link OffsetBitmap#NONE}. */
    long next(long offset) {
        int index = indexOf(offset);
        return index == until ? OffsetBitmap.NONE : offsets[index];
    }

    /** -1 if there is none. */
    long last() {
        return size() == 0 ? -1 : offsets[until - 1];
    }

    int size() {
        return until - from;
    }

    private int indexOf(long offset) {
        int index = Arrays.binarySearch(offsets, from, until, offset);
        return index >= 0 ? index : -index - 1;
    }
}
