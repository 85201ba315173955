package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyRunsTest {
    private final TestQueues queues = new TestQueues();

    @BeforeEach
    void keepOrder() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        queues.inFlightMax = 100_000;
    }

    @Test
    void shouldServeEachKeyBeforeItContinuesARun() {
        queues.partition.append("a", "a", "a", "a", "b", "b", "");

        assertThat(offsets(queues.acquireRuns("m", 5))).containsExactly(0L, 4L, 6L, 1L, 5L);
        assertThat(offsets(queues.acquireRuns("m", 5))).isEmpty();
    }

    @Test
    void shouldLeaveRoomInTheGroupForALaterKey() {
        queues.inFlightMax = 4;
        lease(10);
        queues.partition.append("other");

        assertThat(offsets(queues.acquireRuns("n", 5))).containsExactly(10L);
    }

    @Test
    void shouldCountOneFailureIfAWholeRunIsRetried() {
        queues.settle(Outcome.OUTCOME_RETRY, lease(3));

        assertThat(queues.acquireRuns("n", 5).join())
                .extracting(LeasedRecord::failed)
                .containsExactly(1, 0, 0);
    }

    @Test
    void shouldReturnExpiredRunsThatNeedSeveralEntries() {
        for (int i = 0; i < 8; i++) {
            for (int j = 0; j < 250; j++) {
                queues.partition.append("a" + i, "a" + i, "");
            }
            List<LeasedRecord> leased = queues.acquireRuns("m", 1000).join();
            queues.settle(
                    Outcome.OUTCOME_ACCEPT,
                    leased.stream().filter(one -> one.record().key() == null).toList());
        }

        queues.partition.passMs(queues.leaseMs);
        queues.coordinator.tick();
        queues.coordinator.tick();

        assertThat(queues.partition.commands).allMatch(command -> command.getSerializedSize() < 60 << 10);
        assertThat(queues.acquireRuns("n", 1000).join())
                .hasSize(508)
                .allMatch(one -> one.failed() == (one.follows() ? 0 : 1));
    }

    @Test
    void shouldKeepARunWhoseExtensionSharesTheEntryOfItsExpiry() {
        List<LeasedRecord> run = lease(3);
        queues.partition.passMs(queues.leaseMs);
        queues.partition.slow = true;
        queues.settle(Outcome.OUTCOME_ACCEPT, run.get(0));

        queues.settle(Outcome.OUTCOME_EXTEND, run.subList(1, 3));
        queues.coordinator.tick();
        while (!queues.partition.proposed.isEmpty()) {
            queues.partition.applyNext();
        }

        assertThat(queues.partition.table.state(TestQueues.GROUP).runs().leasedBy())
                .containsEntry("m", 2L);
    }

    @Test
    void shouldRefuseAnEarlyAcceptUntilTheEarlierOnesHaveCome() {
        List<LeasedRecord> run = lease(2);

        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, run.get(1))
                        .join()
                        .get(0)
                        .orElseThrow())
                .hasMessageContaining("earlier records");
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, run).join()).allMatch(Optional::isEmpty);
    }

    @Test
    void shouldEndARunAtARecordThatATransactionAccepts() {
        TransactionStamp transaction =
                TransactionStamp.newBuilder().setProducerId(1).setNumber(1).build();

        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, lease(3), transaction).join())
                .extracting(Optional::isEmpty)
                .containsExactly(true, false, false);
        queues.partition.end(transaction, false);

        assertThat(offsets(queues.acquireRuns("n", 5))).containsExactly(0L, 1L, 2L);
    }

    @Test
    void shouldShortenTheRunOfARecordThatAlwaysFails() {
        queues.failuresMax = Integer.MAX_VALUE;
        List<LeasedRecord> run = lease(1000);

        for (int i = 0; i < 9; i++) {
            queues.settle(Outcome.OUTCOME_RETRY, run.get(0));
            run = queues.acquireRuns("m", 1000).join();
        }

        assertThat(run).hasSize(1);
    }

    @Test
    void shouldAcceptARunByOffsetOnlyInOrder() {
        lease(4);

        assertThat(byOffset(Outcome.OUTCOME_ACCEPT, 1, false).orElseThrow()).hasMessageContaining("earlier records");
        assertThat(byOffset(Outcome.OUTCOME_ACCEPT, 1, true)).isEmpty();
        assertThat(byOffset(Outcome.OUTCOME_ACCEPT, 2, false)).isEmpty();
        assertThat(queues.partition.table.state(TestQueues.GROUP).floor()).isEqualTo(3);
    }

    @Test
    void shouldEndARunAtARecordThatIsRetriedByOffset() {
        lease(3);

        assertThat(byOffset(Outcome.OUTCOME_RETRY, 0, false)).isEmpty();

        assertThat(queues.acquireRuns("n", 5).join())
                .extracting(LeasedRecord::failed)
                .containsExactly(1, 0, 0);
    }

    private Optional<Throwable> byOffset(Outcome outcome, long offset, boolean isCumulative) {
        LeaseSettlement settlement = LeaseSettlement.newBuilder()
                .setByOffset(true)
                .setOffset(offset)
                .setOutcome(outcome)
                .setCumulative(isCumulative)
                .build();
        return queues.coordinator
                .settle(TestQueues.GROUP, List.of(settlement))
                .join()
                .get(0);
    }

    private List<LeasedRecord> lease(int records) {
        queues.partition.keys.addAll(Collections.nCopies(records, "k"));
        return queues.acquireRuns("m", records).join();
    }
}
