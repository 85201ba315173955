package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.queue.state.EndedLeases;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueRun;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** The results that members get for their settlements. */
class SettlementsTest {
    private final TestQueues queues = new TestQueues();

    private static List<LeasedRecord> everyOther(List<LeasedRecord> records) {
        return records.stream().filter(record -> record.offset() % 2 == 0).toList();
    }

    private static List<String> told(List<Optional<Throwable>> answers) {
        return answers.stream()
                .map(answer -> answer.map(Refusal.class::cast)
                        .map(refusal -> refusal.reason().name().substring("ERROR_REASON_".length()) + " "
                                + refusal.outcome().name().substring("WRITE_OUTCOME_".length()))
                        .orElse("accepted"))
                .toList();
    }

    @Test
    void shouldTellEachSettlementItsOwnFateWhenTheLeaderChangesInBetween() {
        queues.partition.append("a", "b", "c", "d", "e");
        List<LeasedRecord> records = everyOther(queues.acquire(5).join());
        queues.partition.slow = true;
        CompletableFuture<List<Optional<Throwable>>> answer = queues.settle(Outcome.OUTCOME_ACCEPT, records);
        queues.partition.leads = false;
        queues.partition.applyNext();

        assertThat(told(answer.join())).containsExactly("accepted", "NOT_LEADER NOT_APPLIED", "NOT_LEADER NOT_APPLIED");
    }

    @Test
    void shouldSpreadSettlementsWithALongTransactionalIdOverSmallCommands() {
        TransactionStamp stamp =
                Stamps.of(1, 1).toBuilder().setId("€".repeat(250)).build();
        FakePartition partition = queues.partition;
        List<LeasedRecord> leased = new ArrayList<>();
        for (int i = 0; i < 100; i++) { // different leases, so each settlement is an operation
            partition.append("");
            leased.addAll(queues.acquire("m" + i, 1).join());
        }
        partition.commands.clear();
        partition.slow = true;

        var answers = queues.settle(Outcome.OUTCOME_ACCEPT, leased, stamp);
        while (!partition.proposed.isEmpty()) {
            partition.applyNext();
        }

        assertThat(answers.getNow(List.of())).hasSize(100).allMatch(Optional::isEmpty);
        assertThat(partition.commands).allMatch(command -> command.getSerializedSize() < 48 << 10);
        assertThat(partition.commands.stream()
                        .flatMap(command -> command.getOperationsList().stream())
                        .map(operation -> operation.getSettle().getRange().getFrom()))
                .isSorted();
    }

    @Test
    void shouldAcceptASettlementThatIsSentAgain() {
        queues.partition.append("", "", "", "", "", "", "");
        for (Outcome outcome : List.of(
                Outcome.OUTCOME_ACCEPT, Outcome.OUTCOME_RETRY, Outcome.OUTCOME_REJECT, Outcome.OUTCOME_RELEASE)) {
            List<LeasedRecord> records = queues.acquire(2).join();
            assertThat(told(queues.settle(outcome, records).join())).containsOnly("accepted");
            assertThat(told(queues.settle(outcome, records).join()))
                    .as("again: " + outcome)
                    .containsOnly("accepted");
            assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, records).join()))
                    .as("an extension after " + outcome)
                    .containsOnly("LEASE_LOST NOT_APPLIED");
        }
    }

    @Test
    void shouldSayForCertainThatALeaseWasLostToAnother() {
        queues.partition.append("");
        List<LeasedRecord> late = queues.acquire(1).join();
        queues.partition.passMs(queues.leaseMs);
        queues.coordinator.tick();
        List<LeasedRecord> next = queues.acquire(1).join();
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, late).join())).containsExactly("LEASE_LOST NOT_APPLIED");
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, next).join())).containsExactly("accepted");
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, late).join())).containsExactly("LEASE_LOST NOT_APPLIED");
    }

    /** Each step is under another leader, and from a checkpoint. */
    @Test
    void shouldEndALeaseAtItsTotalHoweverOftenItIsExtended() {
        queues.partition.append("");
        List<LeasedRecord> hung = queues.acquire("hung", 1).join();
        for (long ms = 0; ms < 80_000; ms += 20_000) {
            queues.partition.passMs(20_000);
            queues.partition.restart();
            assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, hung).join())).containsExactly("accepted");
        }

        assertThat(queues.settle(Outcome.OUTCOME_EXTEND, hung).join().get(0))
                .get(InstanceOfAssertFactories.type(Refusal.class))
                .returns(ErrorReason.ERROR_REASON_LEASE_TOTAL_REACHED, Refusal::reason)
                .returns(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, Refusal::outcome)
                .satisfies(refusal -> assertThat(refusal.message()).contains("lease_total_max is 1m40s"));
        queues.partition.passMs(19_999);
        queues.coordinator.tick();
        assertThat(queues.acquire("next", 1).join()).as("it is still leased").isEmpty();
        queues.partition.passMs(1);
        queues.coordinator.tick();
        assertThat(queues.acquire("next", 1).join()).hasSize(1);
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, hung).join())).containsExactly("LEASE_LOST NOT_APPLIED");
    }

    @Test
    void shouldApplyAShorterTotalToLeasesThatAreOut() {
        queues.partition.append("");
        List<LeasedRecord> hung = queues.acquire(1).join();
        queues.partition.passMs(20_000);
        assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, hung).join())).containsExactly("accepted");
        queues.leaseTotalMaxMs = 30_000;
        queues.partition.passMs(20_000);
        assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, hung).join()))
                .containsExactly("LEASE_TOTAL_REACHED NOT_APPLIED");
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, hung).join())).containsExactly("accepted");
    }

    @Test
    void shouldLeaseForNoLongerThanTheTotal() {
        queues.partition.append("");
        assertThat(queues.coordinator
                        .acquire(TestQueues.GROUP, "m", new AcquireTerms(1, 1000, 500_000), true)
                        .join())
                .extracting(LeasedRecord::leaseMs)
                .containsExactly(100_000L);
    }

    /** A checkpoint from before there was a total. */
    @Test
    void shouldCountTheTotalFromTheNextExtensionIfNobodyKnowsWhenTheLeaseBegan() {
        queues.partition.append("");
        List<LeasedRecord> old = queues.acquire(1).join();
        queues.partition.restart(row -> {
            row.getRunsBuilderList().forEach(QueueRun.Builder::clearLeasedMs);
        });
        queues.partition.passMs(150_000);
        assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, old).join())).containsExactly("accepted");
        queues.partition.passMs(100_000);
        assertThat(told(queues.settle(Outcome.OUTCOME_EXTEND, old).join()))
                .containsExactly("LEASE_TOTAL_REACHED NOT_APPLIED");
    }

    @Test
    void shouldNotDenyWhatItHasForgotten() {
        int ends = EndedLeases.ENDED_MAX + 1;
        for (int i = 0; i <= ends; i++) {
            queues.partition.append("");
        }
        List<LeasedRecord> first = queues.acquire(1).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, first).join();
        for (int i = 0; i < ends; i++) {
            queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join()).join();
        }
        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, first).join())).containsExactly("LEASE_LOST UNKNOWN");

        QueueRow row = queues.partition.table.row(TestQueues.GROUP);
        assertThat(row.getEndedCount()).as("what a checkpoint holds").isEqualTo(EndedLeases.ENDED_MAX);
    }

    @Test
    void shouldAcceptAfterTheLeaseOnlyOnRequestAndWhileNoMemberHasTheRecord() {
        queues.partition.append("taken", "free");
        List<LeasedRecord> late = expired(2);
        List<LeasedRecord> taken = queues.acquire("other", 1).join();

        assertThat(told(queues.settle(Outcome.OUTCOME_ACCEPT, late).join())).containsOnly("LEASE_LOST NOT_APPLIED");
        assertThat(acceptLate(late)).containsExactly("LEASE_LOST NOT_APPLIED", "accepted");
        queues.settle(Outcome.OUTCOME_RETRY, taken).join();
        assertThat(acceptLate(late)).containsExactly("LEASE_LOST NOT_APPLIED", "accepted");

        assertThat(TestQueues.offsets(queues.acquire(2))).containsExactly(0L);
    }

    @Test
    void shouldNotUndoASeekByALateAccept() {
        queues.partition.append("");
        List<LeasedRecord> beforeSeek = expired(1);
        queues.coordinator.operators().seek(TestQueues.GROUP, 0).join();
        List<LeasedRecord> afterSeek = expired(1);

        assertThat(acceptLate(beforeSeek)).containsExactly("LEASE_LOST NOT_APPLIED");
        assertThat(acceptLate(afterSeek)).containsExactly("accepted");
    }

    private List<LeasedRecord> expired(int count) {
        List<LeasedRecord> records = queues.acquire(count).join();
        queues.partition.passMs(queues.leaseMs);
        queues.coordinator.tick();
        return records;
    }

    private List<String> acceptLate(List<LeasedRecord> records) {
        List<LeaseSettlement> accepts = records.stream()
                .map(record -> LeaseSettlement.newBuilder()
                        .setOffset(record.offset())
                        .setLeaseId(record.leaseId())
                        .setOutcome(Outcome.OUTCOME_ACCEPT)
                        .setEvenIfExpired(true)
                        .build())
                .toList();
        return told(queues.coordinator.settle(TestQueues.GROUP, accepts, null).join());
    }
}
