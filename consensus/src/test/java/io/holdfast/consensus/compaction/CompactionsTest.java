package io.holdfast.consensus.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.CompactCommand;
import io.holdfast.internal.v1.CompactionState;
import org.junit.jupiter.api.Test;

/** Each pass ends at the offset that equals its time. */
class CompactionsTest {
    private static final int PASSES = 5 * Compactions.PASSES_MAX;

    @Test
    void shouldLimitPassesWithoutLettingTombstonesGoEarlier() {
        CompactionState state = CompactionState.getDefaultInstance();
        for (long now = 1; now <= PASSES; now++) {
            state = Compactions.after(state, Compactions.limitingPasses(passTo(now)), now);
            assertThat(state.getPassesCount()).isLessThanOrEqualTo(Compactions.PASSES_MAX);
        }

        for (long keepMs = 0; keepMs < PASSES; keepMs += 7) {
            long exact = PASSES - keepMs;
            assertThat(Compactions.tombstonesMayGoTo(state, PASSES, keepMs)).isBetween(exact - PASSES / 250, exact);
        }
        assertThat(Compactions.tombstonesMayGoTo(state, PASSES, 0)).isEqualTo(PASSES);
    }

    @Test
    void shouldKeepAllPassesOfEntriesWithoutALimit() {
        CompactionState state = CompactionState.getDefaultInstance();
        for (long now = 1; now <= Compactions.PASSES_MAX + 1; now++) {
            state = Compactions.after(state, passTo(now), now);
        }

        assertThat(state.getPassesCount()).isEqualTo(Compactions.PASSES_MAX + 1);
    }

    private static CompactCommand passTo(long offset) {
        return CompactCommand.newBuilder().setCompactedTo(offset).build();
    }

    @Test
    void shouldSizeTheTableOfKeysByTheNewRecords() {
        long limit = 32 << 20;
        for (int records = 0; records <= 200; records++) {
            long bytes = new CompactionPass.Scope(0, 1_000_000, 1_000_000 + records, 0).tableBytes(limit);
            assertThat(bytes).isLessThan(10_000);
            LastOffsets table = new LastOffsets(bytes);
            for (int key = 0; key < records; key++) {
                assertThat(table.put(new byte[] {(byte) key}, key)).isTrue();
            }
        }
        assertThat(new CompactionPass.Scope(0, 0, Long.MAX_VALUE, 0).tableBytes(limit))
                .isEqualTo(limit);
    }
}
