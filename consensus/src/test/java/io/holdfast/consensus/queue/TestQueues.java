package io.holdfast.consensus.queue;

import io.holdfast.consensus.ManualTimer;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamConsumerConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The queues of a {@link FakePartition} with one group, whose settings a test may change at any time. Time passes only by
 * {@link FakePartition#passMs}, and for requests that wait for appends by {@link #timer}.
 */
final class TestQueues implements QueuePolicies {
    static final long GROUP = 5;

    final FakePartition partition = new FakePartition();
    final ManualTimer timer = new ManualTimer();
    final MemoryShare keyMemory = MemoryShare.of(64 << 20);
    QueueOrder order = QueueOrder.QUEUE_ORDER_UNORDERED;
    QueuePriority priority = QueuePriority.QUEUE_PRIORITY_IGNORED;
    int failuresMax = 5;
    long leaseMs = 30_000;
    long leaseTotalMaxMs = 100_000;
    int inFlightMax = 100;
    int memberInFlightMax = Integer.MAX_VALUE;
    GroupStart start = new GroupStart(Start.newBuilder().setEarliest(true).build(), 0, List.of());
    HeldKeys held = HeldKeys.NONE;
    boolean deleted;
    boolean retriesInRounds;

    /** With it, a topic stores the reports about the records that the group gives up. */
    @Nullable
    StreamConsumerConfig consumer;

    boolean takesReports = true;

    /** Only its settings for the backlog count, and whether it is paused. */
    final QueueConfig.Builder backlog = QueueConfig.newBuilder();

    /** With any, the group gets the records that {@link FakePartition#matches}. Set them before the first request. */
    List<String> subjects = List.of();

    final QueueCoordinator coordinator = new QueueCoordinator(
            partition,
            new QueueResources(this, new RecordCache(MemoryShare.of(1 << 20)), keyMemory, Runnable::run, timer),
            () -> 0);

    @Override
    public @Nullable QueuePolicy of(long groupId) {
        if (deleted) {
            return null;
        }
        return new QueuePolicy(
                start,
                leaseMs,
                leaseTotalMaxMs,
                failuresMax,
                0,
                0,
                false,
                inFlightMax,
                memberInFlightMax,
                order,
                priority,
                false,
                backlog.getPaused(),
                "t",
                new GroupFilter(subjects, ""),
                BacklogPolicy.of(backlog.build()),
                consumer,
                HeldKeys.NONE);
    }

    @Override
    public HeldKeys heldKeys(long groupId, GroupId of) {
        return held;
    }

    @Override
    public boolean retriesInRounds(long groupId) {
        return retriesInRounds;
    }

    @Override
    public boolean isDeleted(long groupId) {
        return deleted;
    }

    @Override
    public boolean storesGivenUp(long groupId) {
        return true;
    }

    @Override
    public CompletableFuture<Integer> storeGivenUp(long groupId, List<GivenUp> records) {
        return CompletableFuture.completedFuture(takesReports ? records.size() : 0);
    }

    /** What the node does once per second. */
    void passOver() {
        coordinator
                .selective()
                .passOver(List.of(GROUP), () -> CompletableFuture.completedFuture(null))
                .join();
    }

    boolean isKeyed() {
        return QueuePolicy.isKeyed(order);
    }

    CompletableFuture<List<LeasedRecord>> acquire(int max) {
        return acquire("m", max);
    }

    CompletableFuture<List<LeasedRecord>> acquire(String member, int max) {
        return coordinator.acquire(GROUP, member, new AcquireTerms(max, 1 << 20, 0), true);
    }

    CompletableFuture<List<LeasedRecord>> acquireRuns(String member, int max) {
        return coordinator.acquire(GROUP, member, new AcquireTerms(max, 1 << 20, 0).withFollowing(max), true);
    }

    /** Waits for records. */
    CompletableFuture<List<LeasedRecord>> await(String member, int max) {
        return coordinator.whenReady(GROUP, member, new AcquireTerms(max, 1 << 20, 0));
    }

    CompletableFuture<List<Optional<Throwable>>> settleLater(Outcome outcome, LeasedRecord record) {
        return coordinator.settleLater(GROUP, List.of(settlement(outcome, record)));
    }

    static LeaseSettlement settlement(Outcome outcome, LeasedRecord record) {
        return LeaseSettlement.newBuilder()
                .setOffset(record.offset())
                .setLeaseId(record.leaseId())
                .setOutcome(outcome)
                .build();
    }

    static List<Long> offsets(CompletableFuture<List<LeasedRecord>> leased) {
        return leased.join().stream().map(LeasedRecord::offset).toList();
    }

    CompletableFuture<List<Optional<Throwable>>> settle(Outcome outcome, LeasedRecord record) {
        return settle(outcome, List.of(record));
    }

    CompletableFuture<List<Optional<Throwable>>> settle(Outcome outcome, List<LeasedRecord> records) {
        return settle(outcome, records, null);
    }

    CompletableFuture<List<Optional<Throwable>>> settle(
            Outcome outcome, List<LeasedRecord> records, @Nullable TransactionStamp transaction) {
        return coordinator.settle(
                GROUP,
                records.stream().map(record -> settlement(outcome, record)).toList(),
                transaction);
    }
}
