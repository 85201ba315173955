package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.LeasedRange;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leases without an end. */
class NonExpiringLeasesTest {
    private static final String FEED = NonExpiringLeases.MEMBER_PREFIX + "1/1000/1";
    private static final NonExpiringLeases.Holder HOLDER = new NonExpiringLeases.Holder(GROUP, FEED);

    private final TestQueues queues = new TestQueues();
    private final NonExpiringLeases kept = queues.coordinator.kept();

    @BeforeEach
    void begin() {
        queues.acquire(1).join();
    }

    private static AcquireTerms terms(int max) {
        return new AcquireTerms(max, 1 << 20, NonExpiringLeases.LEASE_MS);
    }

    private CompletableFuture<List<LeasedRecord>> take(int max) {
        return queues.coordinator.acquire(GROUP, FEED, terms(max), false);
    }

    @Test
    void shouldOutlastEveryLimitOfTheGroupAndARestart() {
        queues.partition.append("");
        LeasedRecord held = take(1).join().get(0);

        queues.partition.passMs(Duration.ofDays(400).toMillis());
        queues.coordinator.tick();
        queues.partition.restart();

        assertThat(offsets(queues.acquire(1))).isEmpty();
        assertThat(kept.holders()).containsExactly(HOLDER);
        assertThat(queues.coordinator.views().explain(GROUP, 0).getExplanationList())
                .anyMatch(line -> line.contains("does not expire"));
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, held).join()).containsExactly(Optional.empty());
    }

    @Test
    void shouldReleaseOnlyWhatTheMemberDoesNotKnowAndNotCountThatDelivery() {
        queues.partition.append("", "", "", "", "");
        long leaseId = take(4).join().get(0).leaseId();
        queues.acquire("other", 1).join();
        LeasedRange known = LeasedRange.newBuilder()
                .setLeaseId(leaseId)
                .setRange(OffsetRange.newBuilder().setFrom(1).setTo(3))
                .build();

        kept.release(GROUP, kept.leasesOf(HOLDER, List.of(known)), true).join();

        List<LeasedRecord> again = queues.acquire(5).join();
        assertThat(again).extracting(LeasedRecord::offset).containsExactly(0L, 3L);
        assertThat(again).extracting(LeasedRecord::delivered).containsOnly(1);
    }

    @Test
    void shouldCountTheDeliveriesOfAMemberThatHasGone() {
        queues.partition.append("");
        take(1).join();

        kept.release(GROUP, kept.leasesOf(HOLDER, List.of()), false).join();

        LeasedRecord again = take(1).join().get(0);
        assertThat(again.delivered()).isEqualTo(2);
        assertThat(again.failed()).isZero();
    }

    @Test
    void shouldGetTheRecordsThatTheSameEntryAppendsAfterTheLastOnesWithinAllLimits() {
        queues.inFlightMax = 7;
        queues.partition.append("");
        queues.partition.waiting.addAll(List.of("", "", ""));
        assertThat(takeWithCredit(3)).containsExactly(0L);
        int entries = queues.partition.commands.size();
        assertThat(takeWithCredit(2)).containsExactly(1L, 2L);

        queues.partition.waiting.addAll(List.of("", "", "", "", ""));
        assertThat(takeWithCredit(10)).containsExactly(3L);
        assertThat(takeWithCredit(9)).containsExactly(4L, 5L, 6L);
        assertThat(queues.partition.commands).hasSize(entries + 1);
    }

    private List<Long> takeWithCredit(int records) {
        return offsets(queues.coordinator.acquire(
                GROUP, FEED, terms(records).withCredit(MemberCredit.reconciled(records)), true));
    }

    @Test
    void shouldNameTheSizeOfARecordAboveTheLimitInsteadOfLeasingIt() {
        AcquireTerms small = new AcquireTerms(3, 200, NonExpiringLeases.LEASE_MS, 200);
        CompletableFuture<List<LeasedRecord>> wait = queues.coordinator.whenReady(GROUP, FEED, small);
        queues.partition.waiting.addAll(List.of("k".repeat(500), ""));

        queues.partition.proposeWaiting();
        long needed = queues.coordinator
                .acquire(GROUP, FEED, small, false)
                .handle((records, failure) -> AcquireTerms.neededBytes(failure))
                .join();

        assertThat(offsets(wait)).isEmpty();
        assertThat(needed).isBetween(500L, 700L);
        assertThat(offsets(queues.coordinator.acquire(
                        GROUP, FEED, new AcquireTerms(3, needed, NonExpiringLeases.LEASE_MS, needed), false)))
                .containsExactly(0L);
    }

    @Test
    void shouldGetRecordsThatExceededItsBytesBeforeLaterOnes() {
        CompletableFuture<List<LeasedRecord>> first =
                queues.coordinator.whenReady(GROUP, FEED, new AcquireTerms(3, 40, NonExpiringLeases.LEASE_MS));
        CompletableFuture<List<LeasedRecord>> next = first.thenCompose(records -> take(1));
        queues.partition.waiting.addAll(List.of("k".repeat(50), "", "", ""));

        queues.partition.proposeWaiting();

        assertThat(offsets(first)).containsExactly(0L);
        assertThat(offsets(next)).containsExactly(1L);
    }

    @Test
    void shouldGetRecordsThatWereLeasedForAWaitThatHadEndedBeforeLaterOnes() {
        CompletableFuture<List<LeasedRecord>> wait = queues.coordinator.whenReady(GROUP, FEED, terms(2));
        queues.partition.slow = true;
        queues.partition.waiting.addAll(List.of("", "", ""));
        queues.partition.proposeWaiting();
        wait.cancel(false);
        CompletableFuture<List<LeasedRecord>> next = take(1);

        while (!queues.partition.proposed.isEmpty()) {
            queues.partition.applyNext();
        }

        assertThat(offsets(next)).containsExactly(0L);
    }

    @Test
    void shouldGetASuspectRecordBesideOthers() {
        queues.failuresMax = 2;
        queues.partition.append("", "");
        queues.acquire(2).join();
        queues.partition.passMs(queues.leaseMs);
        queues.coordinator.tick();
        queues.partition.append("");

        assertThat(offsets(take(1))).containsExactly(0L);
        assertThat(offsets(take(5))).containsExactly(1L, 2L);
    }

    @Test
    void shouldSpareLeasedRecordsInAPurge() {
        queues.partition.append("", "", "");
        LeasedRecord held = take(1).join().get(0);
        QueuePurge purge = QueuePurge.newBuilder()
                .setPurgeId(1)
                .setBeforeOffset(Long.MAX_VALUE)
                .setSparesLeased(true)
                .build();

        assertThat(queues.coordinator.operators().purge(GROUP, purge).join()).isEqualTo(2);

        queues.settle(Outcome.OUTCOME_RELEASE, held).join();
        assertThat(offsets(take(5))).containsExactly(0L);
    }

    @Test
    void shouldHandAnExclusiveGroupOverAsSoonAsItsMemberLeaves() {
        queues.order = QueueOrder.QUEUE_ORDER_EXCLUSIVE;
        queues.partition.append("", "");
        queues.settle(Outcome.OUTCOME_ACCEPT, take(1).join()).join();
        CompletableFuture<List<LeasedRecord>> next = queues.await("next", 1);

        kept.left(HOLDER);

        assertThat(next).isCompleted();
        assertThat(offsets(queues.acquire("next", 1))).containsExactly(1L);
    }

    @Test
    void shouldNeverGiveUpARecordWithUnlimitedFailures() {
        QueueConfig config = QueueConfig.newBuilder()
                .setFailuresMax(2)
                .setUnlimitedFailures(true)
                .build();
        queues.failuresMax = QueuePolicy.of("t", config, queues.start).failuresMax();
        queues.partition.append("");

        for (int failures = 0; failures < 5; failures++) {
            queues.settle(Outcome.OUTCOME_RETRY, take(1).join()).join();
        }

        assertThat(take(1).join().get(0).failed()).isEqualTo(5);
    }
}
