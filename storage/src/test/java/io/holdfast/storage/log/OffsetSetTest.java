package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OffsetSetTest {
    private static final int SEEDS = 300;
    private static final int END = 700;

    @Test
    void shouldMatchABitSet() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            long base = random.nextInt(3) * (random.nextLong() >>> 2);
            BitSet model = new BitSet();
            BitSet otherModel = new BitSet();
            OffsetSet set = OffsetSet.EMPTY;
            OffsetSet other = OffsetSet.EMPTY;
            for (int round = 0; round < 4; round++) {
                set = set.with(some(random, base, model));
                other = some(random, base, otherModel).with(other);
                check(seed, set, model, base);
                BitSet difference = (BitSet) model.clone();
                difference.andNot(otherModel);
                check(seed, set.without(other), difference, base);
            }
            assertThat(set.without(set).isEmpty()).isTrue();
        }
    }

    private static OffsetSet some(Random random, long base, BitSet model) {
        List<OffsetRange> ranges = new ArrayList<>();
        int longest = random.nextBoolean() ? 3 : 200;
        for (int from = random.nextInt(100); from < END; from += random.nextInt(100)) {
            int until = from + 1 + random.nextInt(longest);
            ranges.add(new OffsetRange(base + from, base + until));
            model.set(from, until);
        }
        return OffsetSet.of(ranges);
    }

    private static void check(int seed, OffsetSet set, BitSet model, long base) {
        assertThat(set.size()).as("seed %s", seed).isEqualTo(model.cardinality());
        assertThat(set.isEmpty()).isEqualTo(model.isEmpty());
        for (int i = 0; i < END + 300; i++) {
            assertThat(set.has(base + i)).as("seed %s, %s", seed, i).isEqualTo(model.get(i));
            int until = i + 1 + i % 130;
            int next = model.nextSetBit(i);
            assertThat(set.hasAny(base + i, base + until)).isEqualTo(next >= 0 && next < until);
            assertThat(set.hasAll(base + i, base + until)).isEqualTo(model.nextClearBit(i) >= until);
            assertThat(set.endOfOthers(base + i + 1)).isEqualTo(base + model.previousClearBit(i) + 1);
        }
        BitSet again = new BitSet();
        set.ranges().forEach(range -> again.set((int) (range.from() - base), (int) (range.until() - base)));
        assertThat(again).as("seed %s", seed).isEqualTo(model);
        assertThat(OffsetSet.of(set.ranges()).ranges()).isEqualTo(set.ranges());
    }

    @Test
    void shouldHoldARangeOfAnyLength() {
        OffsetSet set = OffsetSet.of(List.of(new OffsetRange(3, Long.MAX_VALUE - 100)));

        assertThat(set.size()).isEqualTo(Long.MAX_VALUE - 103);
        assertThat(set.has(2)).isFalse();
        assertThat(set.hasAll(3, Long.MAX_VALUE - 100)).isTrue();
        assertThat(set.has(Long.MAX_VALUE - 100)).isFalse();
        assertThat(set.ranges()).containsExactly(new OffsetRange(3, Long.MAX_VALUE - 100));
    }
}
