package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Settlements that wait for appends, to share their entry. */
class PatientSettlementsTest {
    /** Settlements wait for appends for 3 ms. */
    private static final Duration SHORTER_THAN_PATIENCE = Duration.ofMillis(2);

    private static final Duration LONGER_THAN_PATIENCE = Duration.ofMillis(4);

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueCoordinator coordinator = queues.coordinator;

    @Test
    void shouldLetSettlementsGoAlongWithAppendsThatAreFrequent() {
        partition.append("", "");
        List<LeasedRecord> leased = queues.acquire(2).join();
        partition.entries.appendsOften = true;
        int before = partition.commands.size();
        CompletableFuture<List<Optional<Throwable>>> first = queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(0));
        CompletableFuture<List<Optional<Throwable>>> second = queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1));
        assertThat(partition.commands).hasSize(before);

        partition.waiting.add("");
        assertThat(partition.proposeWaiting()).isTrue();

        assertThat(first.join()).containsExactly(Optional.empty());
        assertThat(second.join()).containsExactly(Optional.empty());
        assertThat(partition.commands).hasSize(before + 1);
        queues.timer.advance(LONGER_THAN_PATIENCE);
        assertThat(partition.commands).as("nothing is left").hasSize(before + 1);
    }

    @Test
    void shouldWriteSettlementsAfterAMomentIfTheAppendsDoNotCome() {
        partition.append("", "");
        List<LeasedRecord> leased = queues.acquire(2).join();
        partition.entries.appendsOften = true;
        CompletableFuture<List<Optional<Throwable>>> first = queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(0));
        queues.timer.advance(SHORTER_THAN_PATIENCE);
        assertThat(first).as("not yet").isNotDone();
        partition.proposeWaiting();
        assertThat(first).as("an append came").isDone();

        CompletableFuture<List<Optional<Throwable>>> second = queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1));
        queues.timer.advance(
                SHORTER_THAN_PATIENCE); // the coordinator looks again when the first would have waited long enough
        assertThat(second).as("not yet").isNotDone();
        queues.timer.advance(SHORTER_THAN_PATIENCE);
        assertThat(second.join()).containsExactly(Optional.empty());

        assertThat(queues.timer.isIdle()).isTrue();
    }

    @Test
    void shouldNotLetSettlementsWaitForAppendsThatHaveBecomeRare() {
        partition.append("", "");
        List<LeasedRecord> leased = queues.acquire(2).join();
        partition.entries.appendsOften = true;
        queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(0));
        queues.timer.advance(SHORTER_THAN_PATIENCE);
        partition.proposeWaiting();
        CompletableFuture<List<Optional<Throwable>>> second = queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1));

        partition.entries.appendsOften = false;
        queues.timer.advance(SHORTER_THAN_PATIENCE);

        assertThat(second).as("it has not waited for long, and need not").isDone();
    }

    @Test
    void shouldHoldBackNoSettlementThatOthersMayWaitFor() {
        partition.append("", "", "", "");
        List<LeasedRecord> leased = queues.acquire(3).join();
        partition.entries.appendsOften = true;
        assertThat(queues.settle(Outcome.OUTCOME_RELEASE, leased.get(0))).isDone();
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1))).isDone();
        queues.order = QueueOrder.QUEUE_ORDER_UNORDERED;
        queues.inFlightMax = 99;
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(2))).isDone();

        queues.inFlightMax = 100;
        LeasedRecord last = queues.acquire(1).join().get(0);
        CompletableFuture<List<Optional<Throwable>>> heldBack = queues.settle(Outcome.OUTCOME_ACCEPT, last);
        assertThat(heldBack).isNotDone();
        queues.acquire(1).join();
        assertThat(heldBack).as("it shares the next entry").isDone();
    }

    @Test
    void shouldGiveAnAcquireTheRoomThatAnAcceptInItsEntryMakes() {
        queues.inFlightMax = 100;
        partition.append(Collections.nCopies(102, "").toArray(String[]::new));
        List<LeasedRecord> leased = queues.acquire(100).join();
        partition.entries.appendsOften = true;
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(0))).isNotDone();

        assertThat(queues.acquire(2).join()).extracting(LeasedRecord::offset).containsExactly(100L);
        assertThat(queues.acquire(2).join()).as("no room is left").isEmpty();
    }

    @Test
    void shouldRefuseSettlementsThatAreHeldBackWhenItLosesOffice() {
        partition.append("");
        LeasedRecord leased = queues.acquire(1).join().get(0);
        partition.entries.appendsOften = true;
        CompletableFuture<List<Optional<Throwable>>> settled = queues.settle(Outcome.OUTCOME_ACCEPT, leased);
        coordinator.follows(partition.notLeader());
        assertThat(settled.join().get(0)).containsInstanceOf(Refusal.class);
        queues.timer.advance(LONGER_THAN_PATIENCE);
        assertThat(queues.timer.isIdle()).isTrue();
    }
}
