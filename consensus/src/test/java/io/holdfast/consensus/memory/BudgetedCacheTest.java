package io.holdfast.consensus.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BudgetedCacheTest {
    private final MemoryBudget budget = new MemoryBudget(16_000, 16_000, Runnable::run);
    private final MemoryShare share = budget.share(MemoryUse.RECORD_CACHE);
    private final BudgetedCache<Integer, Long> cache = new BudgetedCache<>(share, bytes -> bytes);

    @Test
    void shouldKeepTheRecentlyUsedValuesAndGiveWayToOtherShares() {
        for (int key = 0; key < 100; key++) {
            cache.put(key, 100L);
            cache.get(0);
        }
        cache.put(-1, share.bytesMax() + 1);
        assertThat(share.used()).isEqualTo(share.bytesMax());
        assertThat(cache.get(1)).isNull();

        budget.state().set(StateKind.SESSIONS, budget.bytesMax(MemoryKind.HEAP));

        assertThat(share.used()).isEqualTo(share.guaranteedBytes());
        assertThat(cache.get(0)).isNotNull();
    }
}
