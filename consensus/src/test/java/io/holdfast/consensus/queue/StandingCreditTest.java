package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.CommandQueue;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Records that are leased in the entry that appends them. */
class StandingCreditTest {
    /** Settlements wait for appends for 3 ms. */
    private static final Duration LONGER_THAN_PATIENCE = Duration.ofMillis(4);

    private static final AcquireTerms ONE = new AcquireTerms(1, 1000, 0);

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueCoordinator coordinator = queues.coordinator;

    private final List<LeaseSettlement> releasedAtLeader = new ArrayList<>();

    private AcquireTerms credit(int records) {
        return new AcquireTerms(records, 1000, 0, 1000).withCredit(new MemberCredit(records, releasedAtLeader::addAll));
    }

    private CompletableFuture<List<LeasedRecord>> take(int records) {
        return coordinator.acquire(GROUP, "m", credit(records), true);
    }

    private void append(int records) {
        partition.waiting.addAll(Collections.nCopies(records, ""));
        partition.proposeWaiting();
    }

    private long leased() {
        return partition.table.state(GROUP).runs().records(RunPhase.RUN_PHASE_LEASED);
    }

    @Test
    void shouldNeedOneEntryForEachBatchWheneverTheMemberAsks() {
        take(10).join();
        append(1);
        LeasedRecord last = take(10).join().get(0);
        int before = partition.commands.size();
        partition.slow = true;

        for (int batch = 1; batch <= 30; batch++) {
            CompletableFuture<List<LeasedRecord>> next =
                    batch % 3 == 0 ? coordinator.whenReady(GROUP, "m", credit(10)) : null;
            append(1);
            next = batch % 3 == 1 ? coordinator.whenReady(GROUP, "m", credit(10)) : next;
            partition.applyNext();
            next = batch % 3 == 2 ? take(10) : next;

            assertThat(next).isDone();
            assertThat(offsets(next)).containsExactly((long) batch);
            queues.settleLater(Outcome.OUTCOME_ACCEPT, last);
            last = next.join().get(0);
            queues.timer.advance(Duration.ofMillis(20));
            assertThat(partition.proposed).isEmpty();
        }

        assertThat(partition.commands).hasSize(before + 30);
        assertThat(leased()).isEqualTo(2);
        partition.slow = false;
        queues.timer.advance(CommandQueue.DEFERRAL_MAX);
        assertThat(leased()).as("without a further append").isEqualTo(1);
    }

    @Test
    void shouldServeWaitingMembersInTurn() {
        take(10).join();
        CompletableFuture<List<LeasedRecord>> first = coordinator.whenReady(GROUP, "m", credit(10));
        CompletableFuture<List<LeasedRecord>> second = coordinator.whenReady(GROUP, "n", credit(10));

        append(1);
        coordinator.whenReady(GROUP, "m", credit(9));
        append(1);

        assertThat(offsets(first)).containsExactly(0L);
        assertThat(offsets(second)).containsExactly(1L);
    }

    @Test
    void shouldLeaseWithinTheCreditAndReleaseWhatIsNotCollected() {
        take(3).join();
        append(2);
        append(2);
        assertThat(leased()).isEqualTo(3);

        queues.timer.advance(StandingCredit.ABSENCE_MAX.plusMillis(1));
        coordinator.tick();

        assertThat(leased()).isZero();
        assertThat(queues.acquire("n", 9).join())
                .extracting(LeasedRecord::delivered)
                .containsExactly(1, 1, 1, 1);
    }

    @Test
    void shouldHideNoRecordFromAMemberThatAsksOnce() {
        take(3).join();
        append(2);

        assertThat(offsets(queues.acquire("n", 9))).containsExactly(0L, 1L);
    }

    @Test
    void shouldLeaseNothingToAMemberThatHasLeft() {
        take(3).join();
        append(1);

        coordinator.credit().revoke(GROUP, "m").join();
        append(1);

        assertThat(leased()).isZero();
    }

    @Test
    void shouldDeliverNothingOfAPausedGroup() {
        take(3).join();
        append(1);

        queues.backlog.setPaused(true);

        assertThat(take(3).join()).isEmpty();
        assertThat(leased()).isZero();
    }

    @Test
    void shouldKeepALargeRecordUntilTheMemberHasMemoryForIt() {
        partition.valueBytes = offset -> 5000;
        take(3).join();
        append(1);

        long needed = take(3).handle((records, failure) -> AcquireTerms.neededBytes(failure))
                .join();

        assertThat(leased()).isEqualTo(1);
        assertThat(offsets(coordinator.acquire(
                        GROUP,
                        "m",
                        new AcquireTerms(3, needed, 0, needed).withCredit(MemberCredit.reconciled(3)),
                        true)))
                .containsExactly(0L);
    }

    @Test
    void shouldHaveTheNextLeaderReleaseUncollectedRecords() {
        take(3).join();
        partition.slow = true;
        append(2);

        partition.leads = false;
        coordinator.follows(partition.notLeader());
        partition.applyNext();

        assertThat(releasedAtLeader)
                .allMatch(LeaseSettlement::getUnseen)
                .extracting(LeaseSettlement::getOffset)
                .containsExactly(0L, 1L);
        assertThat(take(3)).isCompletedExceptionally();
    }

    @Test
    void shouldNeedNoEntryAndNoTickForAnIdleMember() {
        take(3).join();
        coordinator.tick();
        int before = partition.commands.size();

        take(3).join();
        coordinator.whenReady(GROUP, "m", credit(3));

        assertThat(partition.commands).hasSize(before);
        assertThat(coordinator.isActive()).isFalse();
    }

    @Test
    void shouldLeaseRecordsInTheEntryThatAppendsThemToWhoWaitsAlone() {
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> waits = queues.await("m", 2);
        partition.waiting.addAll(List.of("", "", ""));
        int before = partition.commands.size();

        assertThat(partition.proposeWaiting()).isTrue();

        assertThat(offsets(waits)).containsExactly(0L, 1L);
        assertThat(partition.commands.size() - before).isEqualTo(1);
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, waits.join().get(0)).join())
                .containsExactly(Optional.empty());
        assertThat(offsets(queues.acquire(5))).as("more than it wanted").containsExactly(2L);
    }

    @Test
    void shouldLeaseToWhoAcquiresWhatTheSameEntryAppendsUnlessAnotherWaits() {
        queues.acquire(1).join();
        partition.waiting.addAll(List.of("", ""));
        CompletableFuture<List<LeasedRecord>> first = queues.acquire(5);
        assertThat(offsets(first)).containsExactly(0L, 1L);

        partition.waiting.add("");
        assertThat(coordinator.acquire(GROUP, "m", ONE, false).join())
                .as("it would not wait")
                .isEmpty();
        queues.await("n", 5);
        assertThat(offsets(queues.acquire(5))).isEmpty();
    }

    @Test
    void shouldLeaseRecordsThatShareTheEntryOfAnotherCommand() {
        partition.append("");
        LeasedRecord first = queues.acquire(1).join().get(0);
        CompletableFuture<List<LeasedRecord>> waits = queues.await("m", 10);
        partition.waiting.addAll(List.of("", ""));

        queues.settle(Outcome.OUTCOME_ACCEPT, first).join();

        assertThat(offsets(waits)).containsExactly(1L, 2L);
    }

    @Test
    void shouldLeaseNothingEarlyWhereOthersWaitOrOrderOrLimitsMatter() {
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> one = queues.await("m", 5);
        CompletableFuture<List<LeasedRecord>> other = queues.await("n", 5);
        partition.waiting.add("k");
        assertThat(partition.proposeWaiting()).as("two wait").isFalse();
        assertThat(List.of(one.join(), other.join())).containsOnly(List.of());
        List<LeasedRecord> held = queues.acquire(1).join();

        for (QueueOrder order : List.of(
                QueueOrder.QUEUE_ORDER_KEYED,
                QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED,
                QueueOrder.QUEUE_ORDER_EXCLUSIVE)) {
            queues.order = order;
            one = queues.await("m", 5);
            partition.waiting.add("k2");
            assertThat(partition.proposeWaiting()).as(order.name()).isFalse();
            one.cancel(false);
            queues.order = QueueOrder.QUEUE_ORDER_UNORDERED;
            queues.acquire(1)
                    .join()
                    .forEach(record ->
                            queues.settle(Outcome.OUTCOME_ACCEPT, record).join());
        }

        queues.inFlightMax = 1;
        one = queues.await("m", 5);
        partition.waiting.add("");
        assertThat(partition.proposeWaiting()).as("as many out as may be").isFalse();
        queues.settle(Outcome.OUTCOME_ACCEPT, held.get(0)).join();
        assertThat(one.join()).as("there is one to acquire").isEmpty();
        one = queues.await("m", 0);
        partition.waiting.add("");
        assertThat(partition.proposeWaiting()).as("it only wants to know").isFalse();
    }

    @Test
    void shouldKeepToAMembersLimitAlsoIfItAsksTwiceForWhatComes() {
        queues.acquire(1).join();
        queues.memberInFlightMax = 1;
        partition.slow = true;
        CompletableFuture<?> underWay = coordinator.change(table -> QueueCoordinator.operation(GROUP)
                .setOpen(Dispatcher.open(queues.of(GROUP), 0))
                .build());
        CompletableFuture<List<LeasedRecord>> first = queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> second = queues.acquire(1);
        partition.waiting.addAll(List.of("", ""));

        while (!partition.proposed.isEmpty()) {
            partition.applyNext();
        }

        assertThat(underWay).isCompleted();
        assertThat(offsets(first)).containsExactly(0L);
        assertThat(offsets(second)).isEmpty();
    }

    @Test
    void shouldGiveBackWhatWasLeasedToOneThatHasStoppedWaiting() {
        queues.acquire(1).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> waits = queues.await("m", 5);
        partition.waiting.add("");
        assertThat(partition.proposeWaiting()).isTrue();
        waits.cancel(false);
        partition.applyNext();
        assertThat(partition.table.state(GROUP).runs().records(RunPhase.RUN_PHASE_LEASED))
                .isEqualTo(1);
        partition.applyNext(); // given back

        partition.slow = false;
        assertThat(offsets(queues.acquire(5))).containsExactly(0L);
    }

    @Test
    void shouldLetWaitOnWhoseEntryIsLost() {
        queues.acquire(1).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> waits = queues.await("m", 5);
        partition.waiting.add("");
        partition.proposeWaiting();
        partition.failNext();
        assertThat(waits).isNotDone();

        partition.slow = false;
        partition.waiting.add("");
        assertThat(partition.proposeWaiting()).isTrue();
        assertThat(offsets(waits)).containsExactly(0L);
    }

    @Test
    void shouldDeliverWhatWasLeasedEarlyAlsoIfItHasLostOfficeMeanwhile() {
        queues.acquire(1).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> waits = queues.await("m", 5);
        partition.waiting.add("");
        partition.proposeWaiting();
        coordinator.follows(partition.notLeader());
        assertThat(waits).as("its lease may be in the log").isNotDone();
        partition.applyNext();
        assertThat(offsets(waits)).containsExactly(0L);

        waits = queues.await("m", 5);
        partition.waiting.add("");
        partition.proposeWaiting();
        coordinator.follows(partition.notLeader());
        partition.failNext();
        assertThat(waits).isCompletedExceptionally();
    }

    /** Members acquire, wait, settle and leave at random, and entries are lost or slow: each lease belongs to a member that knows it. */
    @Test
    void shouldLeaseEarlyNothingThatNobodyHolds() {
        for (long seed = 0; seed < 500; seed++) {
            new EarlyRun(seed).go();
        }
    }

    private static final class EarlyRun {
        private final TestQueues queues = new TestQueues();
        private final FakePartition partition = queues.partition;
        private final Random random;
        private final String name;
        private final Map<Long, LeasedRecord> out = new HashMap<>();
        private final Set<Long> done = new HashSet<>();
        private final List<CompletableFuture<List<LeasedRecord>>> waits = new ArrayList<>();
        private int early;

        EarlyRun(long seed) {
            random = new Random(seed);
            name = "seed " + seed;
            queues.inFlightMax = 1 + random.nextInt(20) + 100 * random.nextInt(2);
        }

        void go() {
            queues.acquire(1).join();
            partition.slow = true;
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(9)) {
                    case 0 -> await();
                    case 1 -> partition.waiting.addAll(List.of("", "").subList(0, 1 + random.nextInt(2)));
                    case 2 -> early += partition.proposeWaiting() ? 1 : 0;
                    case 3 -> taken(queues.acquire(1 + random.nextInt(3)));
                    case 4, 5 -> settleOne();
                    case 6 -> {
                        if (!waits.isEmpty() && random.nextInt(3) == 0) {
                            waits.remove(random.nextInt(waits.size())).cancel(false);
                        }
                    }
                    case 7 -> {
                        partition.entries.appendsOften = random.nextInt(3) > 0;
                        queues.timer.advance(LONGER_THAN_PATIENCE);
                    }
                    default -> step();
                }
            }
            waits.forEach(wait -> wait.cancel(false));
            partition.entries.appendsOften = false;
            queues.timer.advance(LONGER_THAN_PATIENCE);
            for (int i = 0; i < 100; i++) {
                partition.proposeWaiting();
                drain();
                settleOne();
            }
            QueueState state = partition.table.state(GROUP);
            assertThat(state.runs().records(RunPhase.RUN_PHASE_LEASED)).as(name).isEqualTo(out.size());
            while (done.size() < partition.keys.size()) {
                taken(queues.acquire(5));
                drain();
                assertThat(out.keySet()).as(name + ": nobody gets what is left").isNotEmpty();
                new ArrayList<>(out.values()).forEach(this::accept);
                drain();
            }
            assertThat(partition.proposed).as(name).isEmpty();
        }

        private void await() {
            CompletableFuture<List<LeasedRecord>> wait = queues.await("m" + random.nextInt(2), 1 + random.nextInt(4));
            waits.add(wait);
            wait.thenRun(() -> waits.remove(wait));
            taken(wait);
        }

        private void taken(CompletableFuture<List<LeasedRecord>> leased) {
            leased.thenAccept(records -> records.forEach(record -> {
                assertThat(done).as(name).doesNotContain(record.offset());
                assertThat(out.put(record.offset(), record)).as(name).isNull();
            }));
        }

        private void settleOne() {
            if (!out.isEmpty()) {
                List<Long> offsets = new ArrayList<>(out.keySet());
                LeasedRecord record = out.get(offsets.get(random.nextInt(offsets.size())));
                if (random.nextInt(4) == 0) {
                    out.remove(record.offset());
                    queues.settle(Outcome.OUTCOME_RELEASE, record);
                } else {
                    accept(record);
                }
            }
        }

        private void accept(LeasedRecord record) {
            out.remove(record.offset());
            queues.settle(Outcome.OUTCOME_ACCEPT, record).thenAccept(accepted -> {
                assertThat(accepted).as(name).containsExactly(Optional.empty());
                done.add(record.offset());
            });
        }

        private void step() {
            if (!partition.proposed.isEmpty()) {
                partition.applyNext();
            }
        }

        private void drain() {
            while (!partition.proposed.isEmpty()) {
                partition.applyNext();
            }
        }
    }
}
