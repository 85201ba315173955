package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.PartitionPurge;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.RecordPhase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Queue groups that want only some records. */
class SelectiveGroupsTest {
    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueViews views = queues.coordinator.views();

    private void given(int records, LongPredicate matches) {
        queues.subjects = List.of("a.>", "b");
        partition.matches = matches;
        append(records);
    }

    private void append(int records) {
        partition.append(Collections.nCopies(records, "").toArray(String[]::new));
    }

    private QueueState state() {
        return partition.table.state(GROUP);
    }

    private io.holdfast.v1.QueuePartition describe() {
        queues.coordinator.selective().whenSearched(GROUP).join();
        return views.describe(GROUP);
    }

    @ParameterizedTest
    @EnumSource(
            value = QueueOrder.class,
            names = {"QUEUE_ORDER_UNORDERED", "QUEUE_ORDER_KEYED", "QUEUE_ORDER_EXCLUSIVE"})
    void shouldFindOneMatchBehindAMillionOthersWithOneSmallEntry(QueueOrder order) {
        queues.order = order;
        queues.inFlightMax = 1;
        given(1_000_100, offset -> offset == 1_000_000);

        List<LeasedRecord> leased = queues.acquire(10).join();

        assertThat(leased).extracting(LeasedRecord::offset).containsExactly(1_000_000L);
        assertThat(partition.commands).as("the start, and the lease").hasSize(2);
        assertThat(partition.commands.get(1).getSerializedSize()).isLessThan(100);
        assertThat(state().runs().size()).isEqualTo(2);
        queues.settle(Outcome.OUTCOME_ACCEPT, leased).join();
        assertThat(state().floor()).isEqualTo(1_000_100);
    }

    @Test
    void shouldMoveTheCursorOfAGroupThatMatchesNothingOnlyOncePerRound() {
        given(10, offset -> false);
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> waiting = queues.await("m", 1);
        partition.commands.clear();

        for (int i = 0; i < 10; i++) {
            append(1);
            assertThat(queues.acquire("other", 1).join()).isEmpty();
        }
        assertThat(partition.commands).isEmpty();
        queues.passOver();
        queues.passOver();
        queues.coordinator.tick();

        assertThat(partition.commands).hasSize(1);
        assertThat(state().floor()).isEqualTo(20);
        assertThat(waiting).isNotDone();
        assertThat(queues.coordinator.isActive()).isFalse();
    }

    @Test
    void shouldReleaseRecordsForRetentionWithoutAMember() {
        given(100, offset -> offset == 70);

        queues.passOver();

        assertThat(views.needed(List.of(GROUP))).isEqualTo(70);
        assertThat(offsets(queues.acquire(5))).containsExactly(70L);
    }

    @Test
    void shouldWakeAMemberForAMatchAndLeaseNoOtherRecordWhileItIsAppended() {
        given(0, offset -> offset == 1);
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> waiting = queues.await("m", 5);

        partition.waiting.add("");
        partition.proposeWaiting();
        assertThat(waiting).isNotDone();
        append(2);

        assertThat(waiting).isCompletedWithValue(List.of());
        assertThat(offsets(queues.acquire(5))).containsExactly(1L);
    }

    @Test
    void shouldReachAHighPriorityBehindManyScatteredMatchesInSmallEntries() {
        queues.priority = QueuePriority.QUEUE_PRIORITY_STRICT;
        given(30_000, offset -> offset % 5 == 0);
        partition.headers = offset ->
                offset >= 29_995 ? List.of(new RecordHeader(HeaderNames.PRIORITY, "9".getBytes(US_ASCII))) : List.of();

        assertThat(offsets(queues.acquire(2))).containsExactly(29_995L, 0L);
        assertThat(partition.commands).allMatch(command -> command.getSerializedSize() < 5000);
        assertThat(describe().getReady()).isEqualTo(5998);
    }

    @Test
    void shouldDiscardExpiredMatchesAndKeepTheOthers() {
        given(10, offset -> offset % 3 == 0);
        partition.headers = offset ->
                offset == 3 ? List.of() : List.of(new RecordHeader(HeaderNames.TTL_MS, "1".getBytes(US_ASCII)));

        List<LeasedRecord> leased = queues.acquire(10).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, leased).join();

        assertThat(leased).extracting(LeasedRecord::offset).containsExactly(3L);
        assertThat(state().floor()).isEqualTo(10);
    }

    @Test
    void shouldDeliverOnlyMatchesAgainAfterASeek() {
        given(10, offset -> offset % 4 == 1);
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(10).join()).join();
        append(1);
        queues.passOver();

        queues.coordinator.operators().seek(GROUP, 2).join();

        assertThat(offsets(queues.acquire(10))).containsExactly(5L, 9L);
    }

    @Test
    void shouldNotPassOverWhatASeekHasMadeReadyAgain() {
        given(10, offset -> offset == 2);
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(10).join()).join();
        append(10);
        CompletableFuture<Void> activated = new CompletableFuture<>();
        CompletableFuture<Void> moved = queues.coordinator.selective().passOver(List.of(GROUP), () -> activated);

        queues.coordinator.operators().seek(GROUP, 0).join();
        activated.complete(null);
        moved.join();

        assertThat(offsets(queues.acquire(10))).containsExactly(2L);
    }

    @Test
    void shouldMakeNoOtherRecordReadyWhenAnotherGroupRedrivesACopy() {
        given(1, offset -> offset == 3);
        queues.passOver();
        long other = GROUP + 1;
        queues.subjects = List.of();
        queues.coordinator
                .acquire(other, "m", new AcquireTerms(1, 100, 0), false)
                .thenCompose(leased -> queues.coordinator.settle(
                        other,
                        List.of(LeaseSettlement.newBuilder()
                                .setLeaseId(leased.get(0).leaseId())
                                .setOutcome(Outcome.OUTCOME_REJECT)
                                .build())))
                .join();
        long number = partition.table.state(other).dead().oldest(1).get(0).getNumber();
        queues.coordinator.deadLetters().moved(other, number + 1).join();
        given(4, offset -> offset == 3 || offset == 5);
        partition.restart();

        assertThat(partition.table.redriveCopy(other, number, 5, 5)).isTrue();
        append(1);

        assertThat(offsets(queues.acquire(10))).containsExactly(3L);
    }

    @Test
    void shouldWaitForATransactionBeforeItPassesItsRecords() {
        given(2, offset -> offset == 3 || offset == 4);
        TransactionStamp aborted = Stamps.of(1, 1);
        TransactionStamp committed = Stamps.of(2, 1);
        partition.append(aborted, "", "");
        partition.append(committed, "", "");

        queues.passOver();
        assertThat(state().next()).isEqualTo(2);
        partition.end(aborted, false);
        assertThat(queues.acquire(10).join()).isEmpty();
        partition.end(committed, true);

        assertThat(offsets(queues.acquire(10))).containsExactly(4L);
    }

    @Test
    void shouldCountPeekAndPurgeOnlyMatches() {
        given(10_000, offset -> offset % 2 == 1);
        queues.acquire(1).join();

        assertThat(describe().getReady()).isEqualTo(4999);
        assertThat(describe().getReadyIsUpperBound()).isFalse();
        assertThat(views.peek(GROUP, new PeekTerms(Set.of(RecordPhase.RECORD_PHASE_READY), 0, 3, 1000))
                        .records())
                .extracting(PeekedRecords.Peeked::offset)
                .containsExactly(3L, 5L, 7L);
        PartitionPurge plan = views.planPurge(GROUP, List.of());
        QueuePurge purge = QueuePurge.newBuilder()
                .setPurgeId(plan.getPurgeId())
                .setBeforeOffset(plan.getBeforeOffset())
                .build();
        append(2);

        assertThat(plan.getRecords()).isEqualTo(5000);
        assertThat(queues.coordinator.operators().purge(GROUP, purge).join()).isEqualTo(5000);
        assertThat(offsets(queues.acquire(10))).containsExactly(10_001L);
    }

    @Test
    void shouldDeliverUpToDamageAndLetAnOperatorPurgePastIt() {
        given(30, offset -> offset % 10 == 1);
        partition.damaged = 15;

        assertThat(describe().getReadyIsUpperBound()).isTrue();
        assertThat(offsets(queues.acquire(5))).containsExactly(1L, 11L);
        assertThatThrownBy(() -> queues.acquire(5).join()).hasMessageContaining("damaged");
        QueuePurge purge =
                QueuePurge.newBuilder().setPurgeId(1).setBeforeOffset(20).build();
        queues.coordinator.operators().purge(GROUP, purge).join();

        assertThat(offsets(queues.acquire(5))).containsExactly(21L);
    }

    @Test
    void shouldShowNoBacklogOfOtherRecords() {
        given(100, offset -> false);

        io.holdfast.v1.QueuePartition view = describe();
        append(5);

        assertThat(view.getFloor()).isEqualTo(100);
        assertThat(view.hasOldestAge()).isFalse();
        assertThat(views.counts(GROUP).getReady()).isZero();
    }

    @Test
    void shouldGiveAnUpperBoundAndStillPeekBeyondTheLookAhead() {
        given(50_000, offset -> offset % 2 == 0);

        assertThat(describe().getReadyIsUpperBound()).isTrue();
        assertThat(describe().getReady()).isBetween(25_000L, 50_000L);
        PeekedRecords last = views.peek(GROUP, new PeekTerms(Set.of(RecordPhase.RECORD_PHASE_READY), 49_995, 3, 1000));
        assertThat(last.records()).extracting(PeekedRecords.Peeked::offset).containsExactly(49_996L, 49_998L);
        assertThat(last.nextOffset()).isEqualTo(PeekedRecords.NO_MORE);
    }

    @Test
    void shouldHoldBackNoKeysOfOtherRecordsAfterASplit() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED;
        given(0, offset -> offset == 0);
        partition.append("wanted", "other");
        queues.passOver();

        HeldKeys held = views.heldKeys(GROUP, 2, 0);

        assertThat(held.hashes()).containsExactly(HeldKeys.hash("wanted".getBytes(US_ASCII)));
    }

    @Test
    void shouldExplainThatARecordDoesNotMatch() {
        given(10, offset -> offset % 3 == 0);
        queues.acquire(2).join();

        for (long offset : List.of(1L, 8L)) {
            assertThat(views.explain(GROUP, offset).getPhase()).isEqualTo(RecordPhase.RECORD_PHASE_SETTLED);
            assertThat(views.explain(GROUP, offset).getExplanation(0)).contains("does not match", "a.>, b");
        }
        assertThat(views.explain(GROUP, 3).getPhase()).isEqualTo(RecordPhase.RECORD_PHASE_LEASED);
        assertThat(views.explain(GROUP, 9).getExplanation(0)).contains("at most 1 undelivered");
    }

    @Test
    void shouldNotAnswerThatThereIsNoRecordWhileItSearches() {
        partition.searchStep = 10;
        given(100, offset -> {
            queues.timer.advance(Duration.ofMillis(100));
            return offset == 99;
        });
        Deque<Runnable> tasks = new ArrayDeque<>();
        QueueCoordinator stepwise = new QueueCoordinator(
                partition,
                new QueueResources(
                        queues,
                        new RecordCache(MemoryShare.of(1 << 20)),
                        MemoryShare.of(1 << 20),
                        tasks::add,
                        queues.timer),
                () -> 0);

        CompletableFuture<List<LeasedRecord>> leased =
                stepwise.acquire(GROUP, "m", new AcquireTerms(1, 1000, 0), false);
        while (!leased.isDone()) {
            tasks.remove().run();
        }

        assertThatThrownBy(leased::join).hasMessageContaining("still searching");
    }
}
