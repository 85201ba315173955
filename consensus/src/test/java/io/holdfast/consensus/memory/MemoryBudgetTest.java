package io.holdfast.consensus.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final long STEP = 1 << 10;

    private final List<Runnable> tasks = new ArrayList<>();
    private final MemoryBudget budget = new MemoryBudget(512L << 20, 2L << 30, tasks::add);

    private static void fill(MemoryShare share) {
        boolean isTaken = true;
        while (isTaken) {
            isTaken = share.tryTake(STEP);
        }
    }

    @Test
    void shouldStayWithinTheBudgetAndKeepEachGuaranteeWhenAllSharesAreFull() {
        for (MemoryKind kind : MemoryKind.values()) {
            long sum = 0;
            for (MemoryUse use : MemoryUse.values()) {
                if (use.kind() == kind) {
                    MemoryShare share = budget.share(use);
                    fill(share);
                    assertThat(share.used())
                            .as(use.label())
                            .isBetween(share.guaranteedBytes() - STEP, share.bytesMax());
                    assertThat(share.available()).isLessThan(STEP);
                    assertThat(share.shortages()).isOne();
                    sum += share.used();
                }
            }
            assertThat(sum).isLessThanOrEqualTo(budget.bytesMax(kind) + STEP);
        }
    }

    @Test
    void shouldLendLessWhileStateIsLarge() {
        MemoryShare live = budget.share(MemoryUse.LIVE);
        long idle = live.available();
        budget.share(MemoryUse.STATE).take(budget.bytesMax(MemoryKind.HEAP));
        assertThat(live.available()).isEqualTo(live.guaranteedBytes()).isLessThan(idle);
        budget.share(MemoryUse.STATE).release(budget.bytesMax(MemoryKind.HEAP));
        assertThat(live.available()).isEqualTo(idle);
    }

    @Test
    void shouldGrantOneItemAboveTheLimitOfASetting() {
        MemoryShare share = budget.share(MemoryUse.REQUESTS).limitTo(100);
        assertThat(share.tryTake(1000)).isTrue();
        assertThat(share.tryTake(1)).isFalse();
    }

    @Test
    void shouldAskOnlyBorrowersToGiveWay() {
        MemoryShare borrower = budget.share(MemoryUse.RECORD_CACHE);
        MemoryShare modest = budget.share(MemoryUse.RAFT_CACHE);
        fill(borrower);
        modest.take(STEP);
        borrower.onShortage(() -> borrower.release(borrower.used()));
        modest.onShortage(() -> modest.release(STEP));
        MemoryShare live = budget.share(MemoryUse.LIVE).limitTo(Long.MAX_VALUE);
        fill(live);
        assertThat(live.tryTake(STEP)).isFalse();
        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        assertThat(live.tryTake(STEP)).isTrue();
        assertThat(modest.used()).isEqualTo(STEP);
    }

    @Test
    void shouldLoseNoByteBetweenThreads() {
        MemoryShare share = budget.share(MemoryUse.LIVE).limitTo(Long.MAX_VALUE);
        long idle = share.available();
        IntStream.range(0, 200_000).parallel().forEach(i -> {
            long bytes = idle / (1 + i % 20);
            if (share.tryTake(bytes)) {
                share.release(bytes);
            }
        });
        assertThat(share.used()).isZero();
        assertThat(share.available()).isEqualTo(idle);
    }
}
