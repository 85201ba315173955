package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import io.holdfast.consensus.AwakeClock;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The leader's side of queue groups, on a partition that a test controls. */
class QueueCoordinatorTest {
    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final QueueCoordinator coordinator = queues.coordinator;

    @Test
    void shouldGetAllRecordsOfAPartitionThatIsNewerThanTheGroup() {
        queues.start = new GroupStart(Start.newBuilder().setOffset(2).build(), 0, List.of());
        partition.append("a", "b", "c");
        assertThat(coordinator.views().floor(GROUP)).isEqualTo(2);

        partition.appendedLater = 0;
        assertThat(offsets(queues.acquire(3))).containsExactly(0L, 1L, 2L);
    }

    /** Each leader has its own clock, so the append times do not say what was there before the group. */
    @Test
    void shouldStartAtTheEndThatThePartitionHadWhenTheGroupWasCreated() {
        partition.append("before", "after");
        queues.start = new GroupStart(Start.newBuilder().setLatest(true).build(), 0, List.of(1L));
        for (int appendedLater : new int[] {0, 2}) {
            partition.appendedLater = appendedLater;
            assertThat(coordinator.views().floor(GROUP)).isEqualTo(1);
        }
        assertThat(offsets(queues.acquire(3))).containsExactly(1L);
    }

    /** Otherwise, retention could delete it before it is in the dead-letter topic. */
    @Test
    void shouldNeedADeadRecordUntilItIsMovedEvenAfterASeek() {
        partition.append("a", "b");
        queues.settle(Outcome.OUTCOME_REJECT, queues.acquire(1).join().get(0)).join();
        coordinator.operators().seek(GROUP, 2).join();
        assertThat(coordinator.views().floor(GROUP)).isEqualTo(2);
        assertThat(coordinator.views().needed(List.of(GROUP))).isZero();

        coordinator.deadLetters().moved(GROUP, Long.MAX_VALUE).join();
        assertThat(coordinator.views().needed(List.of(GROUP))).isEqualTo(2);
    }

    @Test
    void shouldPassOverAGapInTheLogAtOnceHoweverLongItIs() {
        partition.append("a");
        partition.skip(1_000_000);
        partition.append("b");
        assertThat(offsets(queues.acquire(1))).containsExactly(0L);
        int before = partition.commands.size();

        CompletableFuture<List<LeasedRecord>> next = queues.acquire(1);
        for (int i = 0; i < 5 && (!next.isDone() || next.join().isEmpty()); i++) {
            next = queues.acquire(1);
        }

        assertThat(offsets(next)).containsExactly(1_000_001L);
        assertThat(partition.commands.size() - before).isLessThanOrEqualTo(5);
    }

    @Test
    void shouldGatherWhatArrivesWhileAnEntryIsUnderWayAndLeaseNothingTwice() {
        partition.append("", "", "", "", "");
        queues.acquire(1).join(); // opens the group
        partition.slow = true;
        int before = partition.commands.size();
        CompletableFuture<List<LeasedRecord>> first = queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> second = queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> third = queues.acquire(5);
        assertThat(partition.proposed).hasSize(1);

        partition.applyNext();
        assertThat(offsets(first)).containsExactly(1L);
        partition.applyNext();

        assertThat(offsets(second)).containsExactly(2L);
        assertThat(offsets(third)).containsExactly(3L, 4L);
        assertThat(partition.commands.size() - before).isEqualTo(2);
    }

    @Test
    void shouldWriteWhatComesMeanwhileInOneEntry() {
        partition.append("", "", "", "", "", "");
        List<LeasedRecord> leased = queues.acquire(4).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> first = queues.acquire(1);
        List<CompletableFuture<List<Optional<Throwable>>>> settled = new ArrayList<>();
        leased.forEach(record -> settled.add(queues.settle(Outcome.OUTCOME_ACCEPT, record)));
        CompletableFuture<List<LeasedRecord>> second = queues.acquire(1);
        assertThat(partition.proposed).hasSize(1);

        partition.applyNext();
        assertThat(offsets(first)).containsExactly(4L);
        assertThat(settled).noneMatch(CompletableFuture::isDone);
        assertThat(partition.proposed).as("all that waited").hasSize(1);
        partition.applyNext();

        assertThat(offsets(second)).containsExactly(5L);
        assertThat(settled).allSatisfy(one -> assertThat(one.join()).containsExactly(Optional.empty()));
        assertThat(partition.proposed).as("nothing is written twice").isEmpty();
    }

    @Test
    void shouldRefuseWhatWaitsAndGoOnAfterwards() {
        partition.append("", "");
        queues.acquire(1).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> underWay = queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> waiting = queues.acquire(1);

        coordinator.follows(partition.notLeader());
        assertThat(waiting).isCompletedExceptionally();
        partition.applyNext();
        assertThat(offsets(underWay)).containsExactly(1L);

        coordinator.leads();
        partition.append("");
        CompletableFuture<List<LeasedRecord>> next = queues.acquire(1);
        partition.applyNext();
        assertThat(offsets(next)).containsExactly(2L);
    }

    /** Appends wait for the next command of the coordinator. It must report that there is none, also if the last one failed. */
    @Test
    void shouldSayWhenItHasNoMoreToPropose() {
        partition.append("", "");
        queues.acquire(1).join();
        partition.slow = true;
        partition.entries.appendsProposed = 0;
        queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> next = queues.acquire(1);
        partition.applyNext();
        assertThat(partition.entries.appendsProposed)
                .as("there was nothing for the next")
                .isEqualTo(1);
        assertThat(next).isCompletedWithValue(List.of());

        queues.await("m", 1);
        partition.waiting.add("");
        partition.proposeWaiting();
        assertThat(partition.entries.appendsProposed).isEqualTo(1);
        partition.failNext();
        assertThat(partition.entries.appendsProposed).isEqualTo(2);

        partition.leads = false;
        assertThat(queues.acquire(1)).isCompletedExceptionally();
        assertThat(partition.entries.appendsProposed).isEqualTo(3);
    }

    /** Appends may wait for a command that does not come, as the one who would send it waits for them. */
    @Test
    void shouldSayWhenAppendsAreAwaited() {
        partition.entries.appendsProposed = 0;
        queues.await("m", 1);
        assertThat(partition.entries.appendsProposed).as("there are none").isZero();
        partition.waiting.add("");
        queues.await("m", 1);
        assertThat(partition.entries.appendsProposed).isEqualTo(1);
    }

    @Test
    void shouldNotForgetALeaseThatIsMadeWhileItLooksForOthers() {
        coordinator.leads();
        queues.acquire(1).join();
        partition.append("");
        partition.afterNextAnswer = () -> queues.acquire(1).join();
        coordinator.tick();
        assertThat(coordinator.isActive()).as("it has to end the lease").isTrue();

        partition.passMs(60_000);
        coordinator.tick();
        assertThat(partition.table.state(GROUP).phase(0)).isEqualTo(RunPhase.RUN_PHASE_READY);
        queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(1).join().get(0)).join();
        coordinator.tick();
        assertThat(coordinator.isActive()).isFalse();
    }

    @Test
    void shouldEndLeasesAlsoIfItLearnsLateThatItOnceFollowed() {
        coordinator.leads();
        coordinator.follows(partition.notLeader());
        assertThat(coordinator.isActive()).isTrue();

        partition.leads = false;
        coordinator.tick();
        assertThat(coordinator.isActive()).isFalse();
    }

    @Test
    void shouldStartTheClockOfATermWhereTheReplicatedOneIs() {
        partition.append("");
        queues.acquire(1).join();
        LeaderClock clock = new LeaderClock(partition, queues.timer::nanoTime);
        clock.start();
        queues.timer.advance(Duration.ofMillis(50)); // this leader's own time goes on, and nothing is written
        assertThat(clock.nowMs()).isGreaterThan(partition.table.clockMs());

        partition.leads = false;
        partition.term = 2;
        long elsewhere = partition.table.clockMs() + 10; // another leader counts on from what was replicated
        partition.table.apply(
                QueueCommand.newBuilder()
                        .setClockMs(elsewhere)
                        .addOperations(
                                QueueOperation.newBuilder().setGroupId(GROUP).setOpen(QueueOpen.getDefaultInstance()))
                        .build(),
                partition.nextEntry());
        partition.term = 3;
        partition.leads = true; // again, and no news of it has come yet

        assertThat(clock.nowMs()).isEqualTo(elsewhere);
    }

    @Test
    void shouldNotCountTimeInWhichTheLeaderSlept() {
        AwakeClock clock = new AwakeClock();
        clock.startAt(1000, 0);
        assertThat(clock.now(200_000_000)).isEqualTo(1200);
        assertThat(clock.now(60_200_000_000L)).as("a minute's pause").isEqualTo(1700);
        assertThat(clock.now(60_300_000_000L)).isEqualTo(1800);
    }

    @Test
    void shouldWakeAMemberWhenThereIsSomethingForItAndNotBefore() {
        queues.acquire(1).join();
        CompletableFuture<List<LeasedRecord>> ready = coordinator.whenReady(GROUP, "m", new AcquireTerms(0, 0, 0));
        assertThat(ready).isNotDone();
        partition.append("");
        assertThat(ready).isDone();

        LeasedRecord record = queues.acquire(1).join().get(0);
        ready = coordinator.whenReady(GROUP, "m", new AcquireTerms(0, 0, 0));
        assertThat(ready).isNotDone();
        queues.settle(Outcome.OUTCOME_RELEASE, record).join();
        assertThat(ready).isDone();

        queues.inFlightMax = 1;
        record = queues.acquire(1).join().get(0);
        partition.append("", "");
        ready = coordinator.whenReady(GROUP, "m", new AcquireTerms(0, 0, 0));
        assertThat(ready).as("as many out as may be").isNotDone();
        queues.settle(Outcome.OUTCOME_ACCEPT, record).join();
        assertThat(ready).isDone();
    }

    @Test
    void shouldSayNoToThoseWhoWaitWhenItLosesOffice() {
        partition.append("");
        queues.acquire(1).join();
        partition.slow = true;
        CompletableFuture<List<LeasedRecord>> underWay = queues.acquire(1);
        CompletableFuture<List<LeasedRecord>> ready = coordinator.whenReady(GROUP, "m", new AcquireTerms(0, 0, 0));
        partition.leads = false;
        coordinator.follows(partition.notLeader());
        assertThat(ready).isCompletedExceptionally();
        assertThat(underWay).isCompleted(); // there was nothing for it
        assertThat(queues.acquire(1)).isCompletedExceptionally();
    }

    @Test
    void shouldForgetAGroupThatWasDeleted() {
        partition.append("");
        queues.acquire(1).join();
        assertThat(partition.table.state(GROUP)).isNotNull();
        queues.deleted = true;
        coordinator.tick();
        assertThat(partition.table.state(GROUP)).isNull();
        assertThat(queues.acquire(1)).isCompletedExceptionally();
    }

    @Test
    void shouldKeepNothingOfADeletedGroup() {
        queues.order = QueueOrder.QUEUE_ORDER_EXCLUSIVE;
        partition.append("a", "b");
        queues.acquire(2)
                .join()
                .forEach(record -> queues.settle(Outcome.OUTCOME_ACCEPT, record).join());

        queues.deleted = true;
        coordinator.tick();
        queues.deleted = false; // only the same id can show what is left

        assertThat(coordinator.views().describe(GROUP).getSettledPerSecond()).isZero();
        assertThat(offsets(queues.acquire("n", 2))).containsExactly(0L, 1L);
    }

    @Test
    void shouldNotLetAStreamDropTheRecordOfARestoredDeadLetter() {
        partition.append("a", "b", "c", "d");
        queues.acquire(1).join();

        QueueRestore.Builder part = QueueRestore.newBuilder();
        part.addSettledBuilder().setFrom(1).setTo(2);
        part.addDeadBuilder().setOffset(2);
        coordinator.operators().restore(GROUP, part.build()).join();

        assertThat(new StreamProgress(partition, null, GROUP, queues.of(GROUP))
                        .finished()
                        .asRanges())
                .containsExactly(Range.closedOpen(1L, 2L));
    }

    @Test
    void shouldForgetTheStickyMembersOfAGroupThatAnotherLeaderHasClosed() {
        queues.order = QueueOrder.QUEUE_ORDER_STICKY;
        Refusal notLeader = Refusal.invalid("another one leads");
        queues.acquire("gone", 1).join();
        coordinator.follows(notLeader);

        queues.deleted = true;
        coordinator.follows(notLeader); // the replica closes
        queues.deleted = false; // only the same id can show what is left

        partition.append("a", "b", "c", "d", "e", "f", "g", "h");
        assertThat(offsets(queues.acquire(8))).hasSize(8);
    }
}
