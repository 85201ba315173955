package io.holdfast.node.queue.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PushBudgetTest {
    private final PushBudget budget = new PushBudget(MemoryShare.of(64 << 20));

    @ParameterizedTest
    @CsvSource({"512, 0", "1, 33554432"})
    void shouldKeepHalfForGroupsWithoutRequests(int requests, long bytes) {
        budget.take(requests, bytes);
        assertThat(budget.room(true)).isZero();
        assertThat(budget.room(false)).isOne();

        budget.take(requests, bytes);
        assertThat(budget.room(false) > 0 && budget.reserve(1 << 20) > 0).isFalse();
    }

    @Test
    void shouldLetSmallRecordsPassWhileLargeOnesHaveAllMemory() {
        budget.take(4, 64 << 20);

        assertThat(budget.room(false)).isOne();
        assertThat(budget.reserve(0)).isEqualTo(PushBudget.SMALL_BYTES);
        assertThat(budget.reserve(16 << 20)).isZero();

        budget.free(2, 32 << 20);
        assertThat(budget.reserve(16 << 20)).isEqualTo(16 << 20);
    }

    @Test
    void shouldServeWaitingGroupsInTurn() {
        List<String> served = new ArrayList<>();
        budget.take(PushBudget.REQUESTS_MAX, 0);
        for (String group : List.of("a", "b", "c")) {
            budget.whenFreed(() -> {
                served.add(group);
                budget.take(1, 0);
            });
        }

        budget.free(2, 0);

        assertThat(served).containsExactly("a", "b");
    }
}
