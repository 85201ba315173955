package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.internal.v1.QueueDecide;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.QueueRedrive;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.RedriveState;
import io.holdfast.v1.ParkedDecision;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Carries out what operators request for the groups of a partition. The replica must lead. Any thread. */
public final class OperatorRequests {
    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final QueuePolicies policies;
    private final RecordCache.View records;

    OperatorRequests(
            QueuePartition partition, QueueCoordinator coordinator, QueuePolicies policies, RecordCache.View records) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.policies = policies;
        this.records = records;
    }

    /** Resets the group to an offset. Completes with the lowest offset that was unsettled before. */
    public CompletableFuture<Long> seek(long groupId, long offset) {
        return seek(groupId, QueueSeek.newBuilder().setOffset(offset).build());
    }

    /** Resets the group. Completes with the lowest offset that was unsettled before. */
    public CompletableFuture<Long> seek(long groupId, QueueSeek seek) {
        QueuePolicy policy = policies.of(groupId);
        if (policy == null) {
            return CompletableFuture.failedFuture(Dispatcher.noSuchGroup());
        }
        long[] before = new long[1];
        CompletableFuture<QueueResult> opened = coordinator.change(table -> QueueCoordinator.operation(groupId)
                .setOpen(Dispatcher.open(policy, seek.getOffset()))
                .build());
        return opened.thenCompose(ok -> coordinator.change(table -> {
                    QueueState state = table.state(groupId);
                    before[0] = state == null ? seek.getOffset() : state.floor();
                    return QueueCoordinator.operation(groupId).setSeek(seek).build();
                }))
                .whenComplete((ok, failure) -> coordinator.sweeps().restart(groupId))
                .thenApply(result -> {
                    if (result.getUnknownSnapshot()) {
                        throw SnapshotRequests.noSuchSnapshot();
                    }
                    return before[0];
                });
    }

    /** Puts back a part of the group's state from a backup, after the seek to its floor. */
    public CompletableFuture<Void> restore(long groupId, QueueRestore part) {
        return coordinator
                .change(table ->
                        QueueCoordinator.operation(groupId).setRestore(part).build())
                .whenComplete((ok, failure) -> coordinator.sweeps().restart(groupId))
                .thenAccept(result -> {
                    if (result.getUnknownGroup()) {
                        throw Refusal.invalid(
                                "seek the group to its floor first: it has not started in this partition");
                    }
                });
    }

    /**
     * Gives the group the state that it has at the source of a mirror.
     *
     * @param isCurrent is asked before each step, so that a late request cannot undo that of a promotion
     */
    public CompletableFuture<?> mirror(
            long groupId, QueueSeek seek, List<QueueRestore> parts, BooleanSupplier isCurrent) {
        QueuePolicy policy = policies.of(groupId);
        if (policy == null) {
            return CompletableFuture.failedFuture(Dispatcher.noSuchGroup());
        }
        List<QueueOperation.Builder> steps =
                new ArrayList<>(List.of(QueueCoordinator.operation(groupId).setSeek(seek)));
        parts.forEach(part -> steps.add(QueueCoordinator.operation(groupId).setRestore(part)));
        CompletableFuture<QueueResult> done = open(groupId, policy);
        for (QueueOperation.Builder step : steps) {
            done = done.thenCompose(ok -> coordinator.change(table -> isCurrent.getAsBoolean() ? step.build() : null));
        }
        return done.whenComplete((ok, failure) -> coordinator.sweeps().restart(groupId));
    }

    /** Starts the group in this partition, unless it has started. */
    CompletableFuture<QueueResult> open(long groupId, QueuePolicy policy) {
        return coordinator.change(table -> table.state(groupId) != null
                ? null
                : QueueCoordinator.operation(groupId)
                        .setOpen(Dispatcher.open(policy, policy.start().in(partition)))
                        .build());
    }

    /** Settles unsettled records. Completes with their number. */
    public CompletableFuture<Long> purge(long groupId, QueuePurge purge) {
        QueuePolicy policy = policies.of(groupId);
        if (policy == null) {
            return CompletableFuture.failedFuture(Dispatcher.noSuchGroup());
        }
        long reached = purge.getPhasesCount() == 0 ? purge.getBeforeOffset() : 0;
        return open(groupId, policy)
                .thenCompose(ok -> coordinator.selective().advance(groupId, policy, reached))
                .thenCompose(ok -> coordinator.change(table ->
                        QueueCoordinator.operation(groupId).setPurge(purge).build()))
                .thenApply(result -> {
                    if (result.getUnknownGroup()) {
                        throw Dispatcher.noSuchGroup();
                    }
                    return result.getPurged();
                });
    }

    /**
     * Makes a dead-lettered record available to the group again.
     *
     * @param canCopy whether a copy can replace the original. If so, a record that could expire or overflow is reported as gone, because
     *     that could happen before a member gets it
     */
    public CompletableFuture<RedriveState> redrive(long groupId, QueueRedrive deadLetter, boolean canCopy) {
        RedriveState can = canRedrive(groupId, deadLetter, canCopy);
        return can != RedriveState.REDRIVE_STATE_REDRIVEN
                ? CompletableFuture.completedFuture(unlessInTier(can, deadLetter))
                : coordinator
                        .change(table -> QueueCoordinator.operation(groupId)
                                .setRedrive(deadLetter)
                                .build())
                        .whenComplete((ok, failure) -> coordinator.sweeps().restart(groupId))
                        .thenApply(result -> result.getUnknownGroup()
                                ? RedriveState.REDRIVE_STATE_UNKNOWN
                                : unlessInTier(result.getRedrive(), deadLetter));
    }

    /** The table knows only local records. A copy of one that is in the tier would be a duplicate for the readers of the log. */
    private RedriveState unlessInTier(RedriveState state, QueueRedrive deadLetter) {
        long offset = deadLetter.getOffset();
        return state == RedriveState.REDRIVE_STATE_GONE
                        && offset < partition.localStart()
                        && offset >= partition.firstOffset()
                ? RedriveState.REDRIVE_STATE_IN_TIER
                : state;
    }

    /** The results that {@link #redrive} would have for these dead letters, one after the other. Reads the log. */
    public List<RedriveState> planRedrive(long groupId, List<QueueRedrive> deadLetters, boolean canCopy) {
        Set<Long> reopened = new HashSet<>();
        List<RedriveState> states = new ArrayList<>();
        for (QueueRedrive deadLetter : deadLetters) {
            RedriveState can = unlessInTier(canRedrive(groupId, deadLetter, canCopy), deadLetter);
            // A record that died again after a seek has two dead letters, and only the first makes it ready.
            boolean isSecond = can == RedriveState.REDRIVE_STATE_REDRIVEN && !reopened.add(deadLetter.getOffset());
            states.add(isSecond ? RedriveState.REDRIVE_STATE_UNKNOWN : can);
        }
        return states;
    }

    private RedriveState canRedrive(long groupId, QueueRedrive deadLetter, boolean canCopy) {
        RedriveState can = partition.ask(table -> {
            QueueState state = table.state(groupId);
            return state == null
                    ? RedriveState.REDRIVE_STATE_UNKNOWN
                    : state.canRedrive(deadLetter.getOffset(), deadLetter.getNumber(), partition.localStart());
        });
        if (can != RedriveState.REDRIVE_STATE_REDRIVEN) {
            return can;
        }
        RecordCache.Found original = records.at(deadLetter.getOffset());
        return original == null || (canCopy && couldBeDropped(groupId, original))
                ? RedriveState.REDRIVE_STATE_GONE
                : can;
    }

    private boolean couldBeDropped(long groupId, RecordCache.Found original) {
        QueuePolicy policy = policies.of(groupId);
        return TimeToLive.isSet(original)
                || (policy != null
                        && (policy.backlog().ttlMs() != BacklogPolicy.UNLIMITED
                                || policy.backlog().dropsOldest()));
    }

    /** Applies an operator's decision to parked records. Completes with whether each of them was parked. */
    public CompletableFuture<List<Boolean>> decide(long groupId, List<Long> offsets, ParkedDecision decision) {
        QueuePolicy policy = policies.of(groupId);
        QueueDecide decide = QueueDecide.newBuilder()
                .setRoutesDead(policy != null && policy.backlog().routesDead())
                .addAllRanges(RecordSelector.ranges(offsets))
                .setDecision(decision)
                .build();
        return coordinator
                .change(table ->
                        QueueCoordinator.operation(groupId).setDecide(decide).build())
                .thenApply(result -> offsets.stream()
                        .map(offset -> result.getDecidedList().stream()
                                .anyMatch(range -> range.getFrom() <= offset && offset < range.getTo()))
                        .toList());
    }
}
