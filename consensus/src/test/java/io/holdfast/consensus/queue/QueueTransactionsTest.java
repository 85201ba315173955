package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.RecordPhase;
import io.holdfast.v1.TransactionHold;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Queue groups over the records of transactions, and settlements in transactions. */
class QueueTransactionsTest {
    private static final TransactionStamp FIRST = Stamps.of(1, 1);
    private static final TransactionStamp SECOND = Stamps.of(1, 2);
    private static final TransactionStamp OTHER = Stamps.of(2, 1);

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueViews views = queues.coordinator.views();

    // ---- records

    @ParameterizedTest
    @CsvSource({
        "QUEUE_ORDER_UNORDERED, QUEUE_PRIORITY_IGNORED",
        "QUEUE_ORDER_KEYED, QUEUE_PRIORITY_IGNORED",
        "QUEUE_ORDER_UNORDERED, QUEUE_PRIORITY_STRICT"
    })
    void shouldDeliverOnlyCommittedRecords(QueueOrder order, QueuePriority priority) {
        queues.order = order;
        queues.priority = priority;
        partition.append("a");
        partition.append(FIRST, "b");
        partition.append(OTHER, "c");
        partition.append("d");
        assertThat(offsets(queues.acquire(10))).containsExactly(0L);
        CompletableFuture<List<LeasedRecord>> waiting = queues.await("m", 10);

        partition.end(OTHER, false);
        assertThat(waiting).isNotDone();
        assertThat(views.counts(GROUP).getReady()).isZero();
        assertThat(peeked()).isEmpty();
        assertThat(views.planPurge(GROUP, List.of()).getRecords())
                .as("the leased one")
                .isOne();
        partition.restart();
        partition.end(FIRST, true);

        assertThat(waiting).isCompleted();
        assertThat(views.counts(GROUP).getReady()).isEqualTo(2);
        assertThat(peeked()).containsExactly(1L, 3L);
        assertThat(offsets(queues.acquire(10))).containsExactly(1L, 3L);
    }

    @Test
    void shouldRaiseTheFloorOverAbortedRecordsWithoutAnotherPoll() {
        partition.append("a");
        List<LeasedRecord> before = queues.acquire(1).join();
        partition.append("b");
        partition.append(FIRST, "c", "d");
        partition.end(FIRST, false);
        queues.settle(Outcome.OUTCOME_ACCEPT, before).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join()).join();
        assertThat(views.needed(List.of(GROUP))).isEqualTo(4);

        partition.append(SECOND, "e");
        partition.end(SECOND, false);

        assertThat(views.needed(List.of(GROUP))).isEqualTo(5);
    }

    @Test
    void shouldNotCountAbortedRecordsAtTheEndAsWorkOfANewGroup() {
        partition.append(FIRST, "a", "b");
        partition.end(FIRST, false);

        assertThat(views.counts(GROUP).getReady()).isZero();
    }

    @Test
    void shouldNotCountAbortedRecordsAtTheEndAfterTheLastPoll() {
        partition.append("a");
        partition.append(FIRST, "b", "c");
        partition.end(FIRST, false);
        assertThat(views.counts(GROUP).getReady()).isOne();

        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join()).join();

        assertThat(views.counts(GROUP).getReady()).isZero();
    }

    @Test
    void shouldFindAbortedRecordsInTheLogBeyondTheGapsThatItKeeps() {
        queues.acquire(1).join();
        queues.inFlightMax = 10_000;
        int kept = QueueState.GAPS_MAX + 5;
        for (int number = 1; number <= kept; number++) {
            partition.append("");
            partition.append(Stamps.of(1, number), "");
            partition.end(Stamps.of(1, number), false);
        }
        assertThat(partition.table.row(GROUP).getGapsCount()).isEqualTo(QueueState.GAPS_MAX);

        List<LeasedRecord> all = queues.acquire(10_000).join();

        assertThat(all).hasSize(kept).allMatch(record -> record.offset() % 2 == 0);
        queues.settle(Outcome.OUTCOME_ACCEPT, all).join();
        assertThat(views.floor(GROUP)).isEqualTo(partition.highWatermark());
    }

    @Test
    void shouldNotLeaseOrPurgeRecordsThatAreNotCommittedWhenTheEntryIsApplied() {
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> waiting = queues.await("m", 10);
        partition.slow = true;
        partition.waiting.add("b");
        assertThat(partition.proposeWaiting()).as("leases early").isTrue();
        partition.append(FIRST, "a");
        partition.slow = false;
        partition.applyNext();

        QueuePurge all =
                QueuePurge.newBuilder().setPurgeId(1).setBeforeOffset(100).build();
        assertThat(queues.coordinator.operators().purge(GROUP, all).join()).isZero();
        assertThat(waiting).isNotDone();
        partition.end(FIRST, true);
        assertThat(offsets(queues.acquire(10))).containsExactly(0L, 1L);
    }

    @Test
    void shouldPassOverTheRedrivenCopyOfAnotherGroupBehindAnOpenTransaction() {
        long other = GROUP + 1;
        partition.append("dead");
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join()).join();
        LeasedRecord dying = queues.coordinator
                .acquire(other, "m", new AcquireTerms(1, 1 << 20, 0), false)
                .join()
                .get(0);
        queues.coordinator
                .settle(
                        other,
                        List.of(LeaseSettlement.newBuilder()
                                .setLeaseId(dying.leaseId())
                                .setOutcome(Outcome.OUTCOME_REJECT)
                                .build()))
                .join();
        long number = partition.table.state(other).dead().oldest(1).get(0).getNumber();
        partition.table.state(other).deadMoved(number + 1);
        partition.append(FIRST, "a");

        assertThat(partition.table.redriveCopy(other, number, 2, partition.stableOffset()))
                .isTrue();
        partition.append("dead");

        assertThat(offsets(queues.acquire(10))).isEmpty();
        partition.end(FIRST, true);
        assertThat(offsets(queues.acquire(10))).containsExactly(1L);
        assertThat(views.counts(other).getReady()).isEqualTo(2);
    }

    @Test
    void shouldHoldAllKeysOfANewPartitionWhileItsParentHasUncommittedRecords() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        partition.append(FIRST, "a");
        assertThat(views.heldKeys(GROUP, 1, 0)).isEqualTo(HeldKeys.ALL);

        partition.end(FIRST, false);

        assertThat(views.heldKeys(GROUP, 1, 0)).isEqualTo(HeldKeys.NONE);
    }

    // ---- settlements

    @Test
    void shouldFreezeALeaseAndHoldItsKeyUntilTheCommit() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        partition.append("a", "a");
        List<LeasedRecord> first = queues.acquire(2).join();
        assertThat(accept(FIRST, first)).isEmpty();

        partition.restart();
        partition.passMs(10 * queues.leaseTotalMaxMs);
        queues.coordinator.tick();

        assertThat(accept(FIRST, first)).as("repeated").isEmpty();
        assertThat(accept(OTHER, first)).contains(ErrorReason.ERROR_REASON_LEASE_LOST);
        assertThat(refusal(queues.settle(Outcome.OUTCOME_EXTEND, first))).isEmpty();
        for (Outcome outcome : List.of(
                Outcome.OUTCOME_ACCEPT, Outcome.OUTCOME_RELEASE, Outcome.OUTCOME_RETRY, Outcome.OUTCOME_REJECT)) {
            assertThat(refusal(queues.settle(outcome, first))).contains(ErrorReason.ERROR_REASON_LEASE_LOST);
        }
        partition.end(OTHER, false);
        assertThat(offsets(queues.acquire("other", 2))).isEmpty();
        partition.end(FIRST, true);
        assertThat(views.floor(GROUP)).isOne();
        assertThat(offsets(queues.acquire("other", 2))).containsExactly(1L);
    }

    @Test
    void shouldReleaseWithoutAFailureAtAnAbort() {
        partition.append("a");
        List<LeasedRecord> first = queues.acquire(1).join();
        accept(FIRST, first);

        partition.end(FIRST, false);

        List<LeasedRecord> again = queues.acquire(1).join();
        assertThat(again).singleElement().returns(2, LeasedRecord::delivered).returns(0, LeasedRecord::failed);
        assertThat(accept(FIRST, again)).contains(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN);
        assertThat(accept(SECOND, first)).contains(ErrorReason.ERROR_REASON_LEASE_LOST);
        assertThat(accept(SECOND, again)).isEmpty();
        partition.end(FIRST, false);
        assertThat(offsets(queues.acquire(1))).as("after a repeated end").isEmpty();
    }

    /** Otherwise the results of the record would be committed twice. */
    @Test
    void shouldRefuseALeaseThatWasAcceptedWithoutTheTransaction() {
        partition.append("a", "b");
        List<LeasedRecord> plain = queues.acquire(1).join();
        List<LeasedRecord> earlier = queues.acquire(1).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, plain).join();
        accept(FIRST, earlier);
        partition.end(FIRST, true);

        assertThat(accept(SECOND, plain)).contains(ErrorReason.ERROR_REASON_LEASE_LOST);
        assertThat(accept(SECOND, earlier)).contains(ErrorReason.ERROR_REASON_LEASE_LOST);
    }

    @Test
    void shouldLetASeekAndAPurgeEndFrozenLeases() {
        partition.append("a");
        accept(FIRST, queues.acquire(1).join());
        queues.coordinator.operators().seek(GROUP, 0).join();
        partition.end(FIRST, true);
        assertThat(accept(SECOND, queues.acquire(1).join())).isEmpty();

        QueuePurge all =
                QueuePurge.newBuilder().setPurgeId(1).setBeforeOffset(1).build();
        assertThat(queues.coordinator.operators().purge(GROUP, all).join()).isOne();
        partition.end(SECOND, false);

        assertThat(offsets(queues.acquire(1))).isEmpty();
    }

    @Test
    void shouldNameTheTransactionThatHoldsARecordBack() {
        partition.append("a", "b");
        accept(OTHER, queues.acquire(1).join());
        partition.append(FIRST, "c");
        partition.append("d");
        partition.append(OTHER, "e");

        assertHeld(0, RecordPhase.RECORD_PHASE_LEASED, TransactionHold.TRANSACTION_HOLD_SETTLING, "t2");
        assertHeld(1, RecordPhase.RECORD_PHASE_READY, TransactionHold.TRANSACTION_HOLD_UNSPECIFIED, "");
        assertHeld(2, RecordPhase.RECORD_PHASE_NOT_WRITTEN, TransactionHold.TRANSACTION_HOLD_UNCOMMITTED, "t1");
        assertHeld(3, RecordPhase.RECORD_PHASE_READY, TransactionHold.TRANSACTION_HOLD_BEHIND, "t1");
        assertHeld(4, RecordPhase.RECORD_PHASE_NOT_WRITTEN, TransactionHold.TRANSACTION_HOLD_UNCOMMITTED, "t2");
        assertHeld(5, RecordPhase.RECORD_PHASE_NOT_WRITTEN, TransactionHold.TRANSACTION_HOLD_UNSPECIFIED, "");
        partition.end(OTHER, false);
        assertHeld(4, RecordPhase.RECORD_PHASE_SETTLED, TransactionHold.TRANSACTION_HOLD_UNSPECIFIED, "");
        partition.end(FIRST, false);
        assertHeld(2, RecordPhase.RECORD_PHASE_GONE, TransactionHold.TRANSACTION_HOLD_UNSPECIFIED, "");
    }

    private void assertHeld(long offset, RecordPhase phase, TransactionHold hold, String id) {
        assertThat(views.explain(GROUP, offset))
                .returns(phase, ExplainRecordResponse::getPhase)
                .returns(hold, ExplainRecordResponse::getTransactionHold)
                .returns(id, ExplainRecordResponse::getTransactionalId);
    }

    private List<Long> peeked() {
        return views
                .peek(GROUP, new PeekTerms(Set.of(RecordPhase.RECORD_PHASE_READY), 0, 100, 1 << 20))
                .records()
                .stream()
                .map(PeekedRecords.Peeked::offset)
                .toList();
    }

    private Optional<ErrorReason> accept(TransactionStamp transaction, List<LeasedRecord> one) {
        return refusal(queues.settle(Outcome.OUTCOME_ACCEPT, one, transaction));
    }

    private static Optional<ErrorReason> refusal(CompletableFuture<List<Optional<Throwable>>> ofOne) {
        assertThat(ofOne.join()).hasSize(1);
        return ofOne.join().get(0).map(why -> ((Refusal) why).reason());
    }
}
