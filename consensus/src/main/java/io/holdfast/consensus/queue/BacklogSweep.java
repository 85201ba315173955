package io.holdfast.consensus.queue;

import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Drops the expired and overflowing records of one group in one partition, at its leader, in rounds that do not overlap. It keeps what it
 * has read of the backlog in memory; a new leader reads it again. A round that drops nothing leaves a partition hibernated. Any thread.
 */
final class BacklogSweep {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final long RETRY_MS = 500;
    /** How long a group counts as busy after a member has got records. */
    private static final long BUSY_MS = 3000;
    /** The rest is left to the records that members give up, because deliveries stop at that limit. */
    private static final int DEAD_PENDING_MAX = RecordSelector.DEAD_PENDING_MAX / 2;

    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final RecordCache.View records;
    private final Executor executor;
    private final long groupId;
    private final QueuePolicy policy;
    private final BacklogPolicy rules;
    /** When the group was deleted, or {@link TimeToLive#NEVER}. Its time and its log end there. */
    private final long deletedMs;

    private final ExpiryIndex deadlines;
    private final PriorityIndex priorities;
    private final QuorumOrder quorumOrder = new QuorumOrder();
    private final ValueBytes sizes;

    /** Raft index of the last entry that a round has seen. */
    private volatile long seenIndex = -1;
    /** When a round is needed although no entry was applied. */
    private volatile long dueMs = TimeToLive.NEVER;
    /** When the next record expires. */
    private volatile long expiryMs = TimeToLive.NEVER;

    private volatile boolean isComplete;
    private volatile long failedMs;
    private volatile long servedMs;
    private volatile boolean isRunning;
    /** The round that has not begun yet. */
    private @Nullable CompletableFuture<Void> next;

    BacklogSweep(
            QueuePartition partition,
            QueueCoordinator coordinator,
            RecordCache.View records,
            Executor executor,
            long groupId,
            QueuePolicy policy,
            long deletedMs) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.records = records;
        this.executor = executor;
        this.groupId = groupId;
        this.policy = policy;
        this.deletedMs = deletedMs;
        rules = policy.backlog();
        deadlines = new ExpiryIndex(records, rules.ttlMs());
        priorities = new PriorityIndex(partition, records, groupId, rules);
        sizes = new ValueBytes(records);
    }

    boolean isFor(QueuePolicy current) {
        return rules.equals(current.backlog())
                && policy.paused() == current.paused()
                && policy.start().equals(current.start());
    }

    PriorityIndex priorities() {
        return priorities;
    }

    QuorumOrder quorumOrder() {
        return quorumOrder;
    }

    /** When a record becomes a dead letter by expiring, or {@link TimeToLive#NEVER}. */
    long nextLetterMs() {
        return rules.keepsDropped() ? expiryMs : TimeToLive.NEVER;
    }

    /** Whether the last round has left nothing to drop. */
    boolean isComplete() {
        return isComplete;
    }

    /** Notes that a member has got records. */
    void served() {
        servedMs = partition.nowMs();
    }

    /** Members drop the expired records that they come to. A round that reads ahead of them would decode the backlog twice. */
    boolean isDue(long wallMs) {
        boolean isLeftToMembers = !rules.isUrgent() && Math.abs(wallMs - servedMs) < BUSY_MS;
        return !isRunning
                && !isLeftToMembers
                && Math.abs(wallMs - failedMs) >= RETRY_MS
                && (wallMs >= dueMs || partition.appliedIndex() != seenIndex);
    }

    /** Whether the backlog stays within its limits with so many more records. Reads from disk. */
    boolean hasRoom(long moreRecords, long moreBytes) {
        // Records of open transactions count, but their values cannot be read yet.
        if (ask(state -> Backlog.count(state, partition.highWatermark())) + moreRecords > rules.recordsMax()) {
            return false;
        }
        return !rules.limitsBytes()
                || sizes.sum(ask(state -> Backlog.ranges(state, partition.stableOffset()))) + moreBytes
                        <= rules.bytesMax();
    }

    private <T> T ask(Function<QueueState, T> question) {
        return partition.ask(table -> {
            QueueState state = table.state(groupId);
            return question.apply(
                    state != null
                            ? state
                            : table.stateOrUnstarted(groupId, policy.start().in(partition)));
        });
    }

    // ---- rounds

    /** Completes after a round that begins after this call. */
    CompletableFuture<Void> request() {
        CompletableFuture<Void> round;
        boolean starts;
        synchronized (this) {
            round = next == null ? new CompletableFuture<>() : next;
            next = round;
            starts = !isRunning;
            isRunning = true;
        }
        if (starts) {
            executor.execute(this::run);
        }
        return round.copy();
    }

    private void run() {
        CompletableFuture<Void> round;
        synchronized (this) {
            round = next;
            next = null;
            isRunning = round != null;
        }
        if (round == null) {
            return;
        }
        DONE.thenCompose(ok -> begin()).whenComplete((ok, failure) -> {
            if (failure == null) {
                round.complete(null);
            } else {
                failedMs = partition.nowMs();
                dueMs = 0;
                round.completeExceptionally(failure);
            }
            executor.execute(this::run);
        });
    }

    /** A round ends however many records arrive meanwhile, because it keeps its time and its end of the log. */
    private CompletableFuture<Void> begin() {
        isComplete = policy.paused();
        seenIndex = partition.appliedIndex();
        dueMs = TimeToLive.NEVER;
        if (policy.paused()) {
            return DONE;
        }
        long endOfLog = partition.stableOffset();
        if (deletedMs != TimeToLive.NEVER) {
            long end = partition.offsetAt(deletedMs + 1);
            // An open transaction can hide records that were due.
            return end > endOfLog ? DONE : step(new TimeToLive(rules, deletedMs, TimeToLive.NEVER), end, List.of());
        }
        if (rules.indexesPriorities() && priorities.read(ask(QueueState::floor), endOfLog)) {
            dueMs = 0;
        }
        return step(coordinator.demand().timeToLive(groupId, rules), endOfLog, List.of());
    }

    /** @param before what the last step has written */
    private CompletableFuture<Void> step(TimeToLive ttl, long endOfLog, List<QueueOperation> before) {
        List<OffsetRange> ranges = List.of();
        boolean readsOn = false;
        if (rules.expiresEagerly()) {
            long horizon = ask(state -> deadlines.horizon(state, endOfLog, ttl.wallMs()));
            readsOn = deadlines.read(ask(QueueState::floor), horizon);
            ExpiryIndex.Expired expired = ask(state -> deadlines.expired(state, ttl, DropOperations.AT_ONCE));
            ranges = expired.ranges();
            expiryMs = expired.nextMs();
        }
        DeathCause cause = ranges.isEmpty() ? DeathCause.DEATH_CAUSE_OVERFLOWED : DeathCause.DEATH_CAUSE_EXPIRED;
        if (ranges.isEmpty() && readsOn) {
            return DONE.thenComposeAsync(ok -> step(ttl, endOfLog, before), executor);
        }
        if (ranges.isEmpty() && rules.dropsOldest()) {
            ranges = overflow(ttl, endOfLog);
        }
        List<OffsetRange> dropped = ranges.subList(0, Math.min(ranges.size(), DropOperations.AT_ONCE));
        List<QueueOperation> operations = dropped.isEmpty()
                ? List.of()
                : DropOperations.of(groupId, rules, dropped, cause, lettersMax(), records);
        if (operations.isEmpty() || operations.equals(before)) {
            isComplete = dropped.isEmpty();
            dueMs = Math.min(dueMs, expiryMs);
            return DONE;
        }
        long until = dropped.stream().mapToLong(OffsetRange::getTo).max().orElseThrow();
        return write(operations, until).thenComposeAsync(ok -> step(ttl, endOfLog, operations), executor);
    }

    private int lettersMax() {
        return Math.min(
                DropOperations.AT_ONCE,
                DEAD_PENDING_MAX - ask(state -> state.dead().pendingCount()));
    }

    /** The oldest records, without which the backlog is within its limits. */
    private List<OffsetRange> overflow(TimeToLive ttl, long endOfLog) {
        long end = ttl.sparedFromMs() == TimeToLive.NEVER
                ? endOfLog
                : Math.min(endOfLog, partition.offsetAt(ttl.sparedFromMs()));
        if (end < endOfLog) {
            dueMs = 0;
        }
        if (!rules.limitsBytes() && ask(state -> Backlog.count(state, end)) <= rules.recordsMax()) {
            return List.of();
        }
        List<StatusRange> backlog = ask(state -> Backlog.ranges(state, end));
        long extraRecords = backlog.stream().mapToLong(StatusRange::length).sum() - rules.recordsMax();
        long extraBytes = rules.limitsBytes() ? sizes.sum(backlog) - rules.bytesMax() : 0;
        if ((extraRecords > 0 || extraBytes > 0) && sparesCopied(backlog)) {
            return List.of();
        }
        List<OffsetRange> oldest = new ArrayList<>();
        for (StatusRange run : backlog) {
            long to = run.from() + Math.max(0, Math.min(run.length(), extraRecords));
            extraRecords -= to - run.from();
            extraBytes -= extraBytes > 0 ? sizes.between(run.from(), to) : 0;
            for (; extraBytes > 0 && to < run.to(); to++) {
                extraBytes -= sizes.at(to);
            }
            if (to == run.from()) {
                break;
            }
            oldest.add(DropOperations.range(run.from(), to));
        }
        return oldest;
    }

    /**
     * A copy can have records that its original has finished, and cannot tell which. So all stay until the later records alone exceed a
     * limit, as they then would have in the original. Copied records beyond the limits show that the original was such a copy itself.
     */
    private boolean sparesCopied(List<StatusRange> backlog) {
        QueuePartition.Copied copied = partition.copied();
        return (copied.areNewer() || exceedsLimits(backlog, 0, copied.end()))
                && !exceedsLimits(backlog, copied.end(), Long.MAX_VALUE);
    }

    private boolean exceedsLimits(List<StatusRange> backlog, long from, long to) {
        long count = 0;
        long bytes = 0;
        for (StatusRange run : backlog) {
            long first = Math.max(from, run.from());
            long end = Math.min(to, run.to());
            if (first < end) {
                count += end - first;
                bytes += rules.limitsBytes() ? sizes.between(first, end) : 0;
            }
        }
        return count > rules.recordsMax() || bytes > rules.bytesMax();
    }

    /** @param until the offset after the last record that the operations name */
    private CompletableFuture<Void> write(List<QueueOperation> operations, long until) {
        return partition
                .whenActive()
                .thenCompose(ok -> coordinator.operators().open(groupId, policy))
                .thenCompose(ok -> coordinator.selective().advance(groupId, policy, until))
                .thenCompose(ok -> CompletableFuture.allOf(operations.stream()
                        .map(operation -> coordinator.change(table -> operation))
                        .toArray(CompletableFuture[]::new)));
    }
}
