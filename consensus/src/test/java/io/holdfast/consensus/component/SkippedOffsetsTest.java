package io.holdfast.consensus.component;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SkippedOffsetsTest {
    @Test
    void shouldCountOnlyTheOverlap() {
        SkippedOffsets skipped = SkippedOffsets.of(
                SkippedOffsets.NONE.with(10, 100).with(105, 200).bounds());

        assertThat(skipped.used(0, 203)).isEqualTo(18);
        assertThat(skipped.used(50, 150)).isEqualTo(5);
        assertThat(skipped.used(150, 50)).isZero();
        assertThat(skipped.between(50, 150).bounds()).containsExactly(50L, 100L, 105L, 150L);
        assertThat(skipped.between(100, 105).bounds()).isEmpty();
    }

    @Test
    void shouldForgetTheShortestRangesFirst() {
        SkippedOffsets skipped = SkippedOffsets.NONE.with(0, 1_000);
        for (long from = 2_000; from < 3_000; from += 10) {
            skipped = skipped.with(from, from + 5);
        }

        assertThat(skipped.ranges()).hasSize(SkippedOffsets.RANGES_MAX);
        assertThat(skipped.used(0, 1_000)).isZero();
    }
}
