package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.Purges;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PartitionPurge;
import io.holdfast.v1.QueueOrder;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Operators settle records that no member shall process. */
class PurgeTest {
    private final TestQueues queues = new TestQueues();

    private PartitionPurge plan(RunPhase... phases) {
        return queues.coordinator.views().planPurge(TestQueues.GROUP, List.of(phases));
    }

    private long purge(PartitionPurge plan, RunPhase... phases) {
        return queues.coordinator
                .operators()
                .purge(
                        TestQueues.GROUP,
                        QueuePurge.newBuilder()
                                .setPurgeId(plan.getPurgeId())
                                .setBeforeOffset(plan.getBeforeOffset())
                                .addAllPhases(List.of(phases))
                                .setFailedUntilIndex(plan.getFailedUntilIndex())
                                .build())
                .join();
    }

    private List<Long> ready() {
        return queues.acquire("next", 100).join().stream()
                .map(LeasedRecord::offset)
                .toList();
    }

    @Test
    void shouldLeaveRecordsThatArriveAfterThePlan() {
        queues.partition.append("a", "b", "c");
        PartitionPurge plan = plan();
        assertThat(plan.getRecords()).as("of a group that has not begun").isEqualTo(3);
        queues.partition.append("d");

        assertThat(purge(plan)).isEqualTo(3);
        assertThat(ready()).containsExactly(3L);
    }

    /** The answer was lost, and the partition has another leader, which has restarted. */
    @Test
    void shouldSettleNothingMoreWhenItIsRepeated() {
        queues.partition.append("a", "b", "c");
        PartitionPurge plan = plan();
        assertThat(purge(plan)).isEqualTo(3);
        queues.coordinator.operators().seek(TestQueues.GROUP, 1).join();
        queues.partition.restart();

        assertThat(purge(plan)).as("as the first time").isEqualTo(3);
        assertThat(ready()).as("what an operator brought back").containsExactly(1L, 2L);
    }

    @Test
    void shouldRememberTheLastPurges() {
        queues.partition.append("a");
        PartitionPurge first = plan();
        purge(first);
        for (int i = 1; i < Purges.REMEMBERED_MAX; i++) {
            purge(plan());
        }
        assertThat(purge(first)).isEqualTo(1);
        purge(plan());
        assertThat(purge(first)).as("forgotten").isZero();
        assertThat(queues.partition.table.row(TestQueues.GROUP).getPurgesCount())
                .isEqualTo(Purges.REMEMBERED_MAX);
    }

    @Test
    void shouldLetMembersAcceptWhatTheyHoldAndTellThemOtherwise() {
        queues.partition.append("a", "b", "c");
        List<LeasedRecord> leased = queues.acquire(2).join();
        PartitionPurge plan = plan();
        assertThat(plan.getRecords()).isEqualTo(3);
        assertThat(plan.getLeased()).isEqualTo(2);
        assertThat(purge(plan)).isEqualTo(3);

        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, leased.subList(0, 1)).join())
                .containsExactly(Optional.empty());
        assertThat(queues.settle(Outcome.OUTCOME_RETRY, leased.subList(1, 2))
                        .join()
                        .get(0))
                .get(InstanceOfAssertFactories.type(Refusal.class))
                .returns(ErrorReason.ERROR_REASON_LEASE_LOST, Refusal::reason)
                .satisfies(refusal -> assertThat(refusal.message()).contains("purged"));
        assertThat(ready()).isEmpty();
    }

    /** The clock may stand still meanwhile, because the last leader's clock was ahead. */
    @Test
    void shouldSettleOnlyWhatWasParkedWhenItWasPlanned() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED;
        queues.partition.append("a", "b", "c", "a");
        List<LeasedRecord> leased = queues.acquire(3).join();
        queues.settle(Outcome.OUTCOME_REJECT, leased.subList(0, 1)).join();
        PartitionPurge plan = plan(RunPhase.RUN_PHASE_PARKED);
        assertThat(plan.getRecords()).isEqualTo(1);
        queues.settle(Outcome.OUTCOME_REJECT, leased.subList(1, 2)).join();

        assertThat(purge(plan, RunPhase.RUN_PHASE_PARKED)).isEqualTo(1);
        assertThat(plan(RunPhase.RUN_PHASE_PARKED).getRecords())
                .as("parked since then")
                .isEqualTo(1);
        assertThat(ready()).as("the key goes on").containsExactly(3L);
    }
}
