package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrimmedGapTest {
    private final TrimmedGap gap = TrimmedGap.NONE.after(3, 5);

    private static LongStream continuing(TrimmedGap gap, long start) {
        return LongStream.range(0, 20).filter(offset -> gap.leadsTo(start, offset));
    }

    @Test
    void shouldEndWhenARecordAfterItIsDeleted() {
        assertThat(continuing(gap, 5)).containsExactly(3L, 4L);
        assertThat(continuing(gap, 6)).isEmpty();
        assertThat(continuing(gap.after(6, 8), 8)).containsExactly(6L, 7L);
    }

    @Test
    void shouldGrowByAnAdjacentGapAlsoBeforeTheStartHasMoved() {
        assertThat(continuing(gap.after(5, 7), 7)).containsExactly(3L, 4L, 5L, 6L);
        assertThat(continuing(gap.after(5, 7), 5)).containsExactly(3L, 4L);
    }

    @Test
    void shouldStayAfterATrimThatAGroupHasHeldBack() {
        assertThat(gap.after(9, 5)).isEqualTo(gap);
        assertThat(gap.after(3, 4)).isEqualTo(gap);
        assertThat(continuing(gap.after(9, 7), 7)).isEmpty();
    }
}
