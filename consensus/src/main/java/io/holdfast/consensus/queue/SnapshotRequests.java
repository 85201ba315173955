package io.holdfast.consensus.queue;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.SettledOffsets;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueSaveSnapshot;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SnapshotPartition;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Saves, shows and deletes the states of snapshots in one partition. Each replica takes a state from its own copy of the group, so the
 * command is small however many ranges the group has. The replica must lead. Any thread.
 */
public final class SnapshotRequests {
    private final QueuePartition partition;
    private final QueueCoordinator coordinator;
    private final QueuePolicies policies;

    SnapshotRequests(QueuePartition partition, QueueCoordinator coordinator, QueuePolicies policies) {
        this.partition = partition;
        this.coordinator = coordinator;
        this.policies = policies;
    }

    static Refusal noSuchSnapshot() {
        return Refusal.of(
                ErrorReason.ERROR_REASON_SNAPSHOT_NOT_FOUND,
                "choose another snapshot: this one was deleted, or has expired");
    }

    /**
     * Stores the state of a snapshot, unless the partition has it.
     *
     * @param groupId ignored if the state is from a backup
     */
    public CompletableFuture<Void> save(long groupId, QueueSaveSnapshot save) {
        QueueOperation operation =
                QueueCoordinator.operation(groupId).setSaveSnapshot(save).build();
        if (save.hasRestored()) {
            return write(operation);
        }
        QueuePolicy policy = policies.of(groupId);
        return policy == null
                ? CompletableFuture.failedFuture(Dispatcher.noSuchGroup())
                : coordinator.operators().open(groupId, policy).thenCompose(ok -> write(operation));
    }

    public CompletableFuture<Void> delete(long snapshotId) {
        return write(QueueOperation.newBuilder().setDeleteSnapshotId(snapshotId).build());
    }

    private CompletableFuture<Void> write(QueueOperation operation) {
        return coordinator.change(table -> operation).thenAccept(result -> {
            if (result.getUnknownGroup()) {
                throw Dispatcher.noSuchGroup();
            }
        });
    }

    /**
     * Says which records a seek would make ready. The caller adds the partition number.
     *
     * @param snapshotId 0 if the partition is newer than the snapshot
     * @param rangesMax most settled ranges in the state for a backup; null for no state
     * @throws Refusal if the partition has no state of the snapshot
     */
    public SnapshotPartition describe(long snapshotId, @Nullable Integer rangesMax) {
        SettledOffsets saved = snapshotId == 0
                ? SettledOffsets.NONE
                : partition.ask(table -> table.snapshots().get(snapshotId));
        if (saved == null) {
            throw noSuchSnapshot();
        }
        long start = partition.localStart();
        long end = partition.highWatermark();
        SettledOffsets left = saved.within(start, end);
        SnapshotPartition.Builder view = SnapshotPartition.newBuilder()
                .setFloor(left.floor())
                .setRecords(left.unsettled(end, partition.ask(QueueTable::skipped)))
                .setIsTrimmed(saved.floor() < start);
        if (rangesMax != null) {
            view.setState(saved.longest(rangesMax).row().toByteString());
        }
        return view.build();
    }

    /** The first offset that a snapshot needs; {@code Long.MAX_VALUE} if the partition has no states. */
    public long needed() {
        return partition.ask(table -> table.snapshots().needed());
    }
}
