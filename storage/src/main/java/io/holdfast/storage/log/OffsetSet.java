package io.holdfast.storage.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongBinaryOperator;

/**
 * An immutable set of offsets. It has a bit for each offset, in words of 64, and stores equal consecutive words once. So a range of any
 * length takes the same memory, scattered offsets take at most 32 bytes each, and gaps take none.
 */
final class OffsetSet {
    static final OffsetSet EMPTY = new OffsetSet(new long[0], new long[0], 0);
    private static final int WORD_SHIFT = 6;
    private static final long ALL = -1L;

    /** Numbers of the words where another pattern starts, in order. All words before the first of them are 0. */
    private final long[] starts;
    /** The pattern of the words from each start to the next; the last one is 0. */
    private final long[] patterns;

    private final int count;

    private OffsetSet(long[] starts, long[] patterns, int count) {
        this.starts = starts;
        this.patterns = patterns;
        this.count = count;
    }

    /** @param ranges in order of their first offsets; they may overlap */
    static OffsetSet of(List<OffsetRange> ranges) {
        Builder set = new Builder(2 * ranges.size());
        long word = 0;
        long bits = 0;
        long end = 0;
        for (OffsetRange range : ranges) {
            long from = Math.max(end, range.from());
            if (from >= range.until()) {
                continue;
            }
            end = range.until();
            if (from >> WORD_SHIFT != word) {
                set.add(word, bits);
                set.add(word + 1, 0);
                word = from >> WORD_SHIFT;
                bits = 0;
            }
            long last = (end - 1) >> WORD_SHIFT;
            if (last != word) {
                set.add(word, bits | ALL << from);
                set.add(word + 1, ALL);
                word = last;
                bits = 0;
                from = last << WORD_SHIFT;
            }
            bits |= ALL << from & ALL >>> -end;
        }
        set.add(word, bits);
        set.add(word + 1, 0);
        return set.build();
    }

    OffsetSet with(OffsetSet other) {
        return combine(other, (mine, others) -> mine | others);
    }

    OffsetSet without(OffsetSet other) {
        return combine(other, (mine, others) -> mine & ~others);
    }

    private OffsetSet combine(OffsetSet other, LongBinaryOperator words) {
        Builder set = new Builder(count + other.count);
        long mine = 0;
        long others = 0;
        int i = 0;
        int j = 0;
        while (i < count || j < other.count) {
            long word = Math.min(
                    i < count ? starts[i] : Long.MAX_VALUE, j < other.count ? other.starts[j] : Long.MAX_VALUE);
            if (i < count && starts[i] == word) {
                mine = patterns[i++];
            }
            if (j < other.count && other.starts[j] == word) {
                others = other.patterns[j++];
            }
            set.add(word, words.applyAsLong(mine, others));
        }
        return set.build();
    }

    boolean isEmpty() {
        return count == 0;
    }

    long size() {
        long size = 0;
        for (int i = 0; i + 1 < count; i++) {
            size += Long.bitCount(patterns[i]) * (starts[i + 1] - starts[i]);
        }
        return size;
    }

    /** How many offsets in [from, until) the set has. */
    long count(long from, long until) {
        long sum = 0;
        int found = Arrays.binarySearch(starts, 0, count, from >> WORD_SHIFT);
        for (int i = Math.max(0, found >= 0 ? found : -found - 2);
                i + 1 < count && starts[i] << WORD_SHIFT < until;
                i++) {
            sum += bitsBefore(patterns[i], Math.min(until, starts[i + 1] << WORD_SHIFT))
                    - bitsBefore(patterns[i], Math.max(from, starts[i] << WORD_SHIFT));
        }
        return sum;
    }

    /** The size of a set that repeats this pattern up to an offset. */
    private static long bitsBefore(long pattern, long offset) {
        return Long.bitCount(pattern) * (offset >> WORD_SHIFT) + Long.bitCount(pattern & ~(ALL << offset));
    }

    boolean has(long offset) {
        return hasAny(offset, offset + 1);
    }

    boolean hasAny(long from, long until) {
        return next(from, 0) < until;
    }

    boolean hasAll(long from, long until) {
        return next(from, ALL) >= until;
    }

    /** The offset after the last one before {@code until} that is not in the set; 0 if there is none. */
    long endOfOthers(long until) {
        long end = until;
        while (end > 0) {
            long word = (end - 1) >> WORD_SHIFT;
            int found = Arrays.binarySearch(starts, 0, count, word);
            int i = found >= 0 ? found : -found - 2;
            long pattern = i < 0 ? 0 : patterns[i];
            long others = ~pattern & ALL >>> -end;
            if (others != 0) {
                return (word << WORD_SHIFT) + Long.SIZE - Long.numberOfLeadingZeros(others);
            }
            end = (pattern == ALL ? starts[i] : word) << WORD_SHIFT;
        }
        return 0;
    }

    /** In order. Adjacent ranges are joined. */
    List<OffsetRange> ranges() {
        List<OffsetRange> ranges = new ArrayList<>();
        for (long from = next(0, 0); from < Long.MAX_VALUE; ) {
            long until = next(from, ALL);
            ranges.add(new OffsetRange(from, until));
            from = next(until, 0);
        }
        return ranges;
    }

    /**
     * The first offset from this one on that is in the set, or that is not if {@code flip} inverts the words. If there is none, the highest
     * offset.
     */
    private long next(long offset, long flip) {
        long word = offset >> WORD_SHIFT;
        int found = Arrays.binarySearch(starts, 0, count, word);
        int i = found >= 0 ? found : -found - 2;
        long pattern = (i < 0 ? 0 : patterns[i]) ^ flip;
        long here = pattern & ALL << offset;
        if (here != 0) {
            return (word << WORD_SHIFT) + Long.numberOfTrailingZeros(here);
        }
        long at = word + 1;
        while (pattern == 0 || (i + 1 < count && at >= starts[i + 1])) {
            i++;
            if (i >= count) {
                return Long.MAX_VALUE;
            }
            at = starts[i];
            pattern = patterns[i] ^ flip;
        }
        return (at << WORD_SHIFT) + Long.numberOfTrailingZeros(pattern);
    }

    /** Adds words in order. The last one must be 0. */
    private static final class Builder {
        private long[] starts;
        private long[] patterns;
        private int count;

        Builder(int capacity) {
            starts = new long[capacity + 2];
            patterns = new long[capacity + 2];
        }

        /** Sets the pattern from this word on. A second pattern for the same word replaces the first. */
        void add(long word, long pattern) {
            if (count > 0 && starts[count - 1] == word) {
                count--;
            }
            if (pattern != (count == 0 ? 0 : patterns[count - 1])) {
                if (count == starts.length) {
                    starts = Arrays.copyOf(starts, 2 * count);
                    patterns = Arrays.copyOf(patterns, 2 * count);
                }
                starts[count] = word;
                patterns[count] = pattern;
                count++;
            }
        }

        OffsetSet build() {
            return count == 0
                    ? EMPTY
                    : new OffsetSet(Arrays.copyOf(starts, count), Arrays.copyOf(patterns, count), count);
        }
    }
}
