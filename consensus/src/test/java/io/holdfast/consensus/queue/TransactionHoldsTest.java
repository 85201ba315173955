package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.Stamps;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.TransactionHold;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TransactionHoldsTest {
    @Test
    void shouldExplainEachHoldWithoutTheId() {
        TransactionStamp stamp = Stamps.of(1, 1).toBuilder().setId("secret").build();
        TestQueues queues = new TestQueues();
        queues.partition.append("accepted");
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join(), stamp).join();
        queues.partition.append(stamp, "written");
        queues.partition.append("behind");

        List<ExplainRecordResponse> hidden = LongStream.range(0, 3)
                .mapToObj(offset -> queues.coordinator.views().explain(TestQueues.GROUP, offset))
                .map(TransactionHolds::withoutId)
                .toList();

        assertThat(hidden)
                .allSatisfy(one ->
                        assertThat(one.toString()).doesNotContain("secret").containsIgnoringCase("a transaction"))
                .extracting(ExplainRecordResponse::getTransactionHold)
                .containsExactly(
                        TransactionHold.TRANSACTION_HOLD_SETTLING,
                        TransactionHold.TRANSACTION_HOLD_UNCOMMITTED,
                        TransactionHold.TRANSACTION_HOLD_BEHIND);
    }
}
