package io.holdfast.node.queue.snapshot;

import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.GroupSnapshots;
import io.holdfast.internal.v1.GroupSnapshotCommand;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.GroupSnapshotUpdate;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GroupSnapshot;
import io.holdfast.v1.SnapshotConfig;
import io.holdfast.v1.UpdateSnapshotRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Finds, creates, updates and deletes snapshots in the metadata. Any thread; does not block. */
final class SnapshotDirectory {
    private static final Duration OWN_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterState state;
    private final MetadataClient metadata;

    SnapshotDirectory(NodeContext node) {
        this.state = node.state();
        this.metadata = node.metadata();
    }

    /** @throws Refusal if the name is invalid, or no snapshot has it */
    GroupSnapshotRow get(String name) {
        SnapshotConfigs.checkName(name);
        GroupSnapshotRow row = state.image().snapshots().get(name);
        if (row == null || GroupSnapshots.hasExpired(row, WallClock.millis())) {
            state.checkLoaded();
            throw notFound(name);
        }
        return row;
    }

    private static Refusal notFound(String name) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_SNAPSHOT_NOT_FOUND,
                "choose another snapshot: '" + name + "' does not exist, or has expired");
    }

    /** All snapshots, sorted by name. */
    Stream<GroupSnapshot> all() {
        long nowMs = WallClock.millis();
        return state.image().snapshots().complete().stream()
                .filter(row -> !GroupSnapshots.hasExpired(row, nowMs))
                .map(GroupSnapshotRow::getSnapshot);
    }

    /**
     * Creates a snapshot. If that fails, nothing remains of it; if the node dies, nothing remains after five minutes.
     *
     * @param wanted its name, group and settings
     * @param partitions number of partitions that get a state
     * @param save stores these states under the id of the snapshot
     */
    CompletableFuture<GroupSnapshot> create(
            RequestContext context,
            TopicRow topic,
            GroupSnapshot.Builder wanted,
            int partitions,
            LongFunction<CompletableFuture<?>> save) {
        SnapshotConfigs.checkName(wanted.getName());
        long nowMs = WallClock.millis();
        GroupSnapshot snapshot = wanted.setTopic(topic.getName())
                .setCreated(Timestamps.fromMillis(nowMs))
                .setConfig(SnapshotConfigs.complete(wanted.getConfig(), nowMs))
                .build();
        GroupSnapshotRow.Builder row = GroupSnapshotRow.newBuilder()
                .setTopicId(topic.getTopicId())
                .setPartitions(partitions)
                .setSnapshot(snapshot);
        return submit(command().setBegin(row), snapshot, context.left())
                .thenApply(begun -> begun.getGroupSnapshot().getSnapshotId())
                .thenCompose(id -> CompletableFuture.completedFuture(id)
                        .thenCompose(save::apply)
                        .exceptionally(failure -> {
                            throw abandon(id, snapshot, failure);
                        })
                        .thenCompose(ok -> change(context, command().setCompleteId(id), snapshot)));
    }

    /** Does not wait for the deletion: an incomplete snapshot is invisible, and expires if this fails too. */
    private RuntimeException abandon(long snapshotId, GroupSnapshot snapshot, Throwable failure) {
        submit(command().setDeleteId(snapshotId), snapshot, OWN_TIMEOUT);
        Throwable cause = FutureFailures.of(failure);
        return cause instanceof Refusal refusal
                ? Refusal.of(refusal.reason(), refusal.message()) // whatever a partition has stored, no snapshot exists
                : new CompletionException(cause);
    }

    CompletableFuture<GroupSnapshot> update(
            RequestContext context, GroupSnapshotRow row, UpdateSnapshotRequest request) {
        UpdateMask.check(request.getUpdateMask(), SnapshotConfig.class);
        GroupSnapshotUpdate.Builder update = GroupSnapshotUpdate.newBuilder().setSnapshotId(row.getSnapshotId());
        long createdMs = Timestamps.toMillis(row.getSnapshot().getCreated());
        for (String path : Set.copyOf(request.getUpdateMask().getPathsList())) {
            switch (path) {
                case "labels" -> update.setSetsLabels(true).putAllLabels(SnapshotConfigs.labels(request.getConfig()));
                case "expire_time" ->
                    update.setExpireTime(
                            SnapshotConfigs.expireTime(request.getConfig(), createdMs, WallClock.millis()));
                default -> throw Refusal.invalid("name labels or expire_time in update_mask, not '" + path + "'");
            }
        }
        return change(context, command().setUpdate(update), row.getSnapshot());
    }

    CompletableFuture<?> delete(RequestContext context, GroupSnapshotRow row) {
        return change(context, command().setDeleteId(row.getSnapshotId()), row.getSnapshot());
    }

    CompletableFuture<Void> deleteExpired() {
        return submit(command(), GroupSnapshot.getDefaultInstance(), OWN_TIMEOUT)
                .thenApply(reply -> null);
    }

    private static GroupSnapshotCommand.Builder command() {
        return GroupSnapshotCommand.newBuilder();
    }

    /** Completes when the other nodes show the change. */
    private CompletableFuture<GroupSnapshot> change(
            RequestContext context, GroupSnapshotCommand.Builder command, GroupSnapshot snapshot) {
        return submit(command, snapshot, context.left())
                .thenCompose(reply -> metadata.appliedEverywhere(reply.getIndex())
                        .thenApply(ok -> reply.getGroupSnapshot().getSnapshot()));
    }

    private CompletableFuture<MetadataReply> submit(
            GroupSnapshotCommand.Builder command, GroupSnapshot snapshot, Duration timeout) {
        return metadata.submit(
                        MetadataCommand.newBuilder().setGroupSnapshot(command).build(), timeout)
                .thenApply(reply -> switch (reply.getResult()) {
                    case METADATA_RESULT_DONE -> reply;
                    case METADATA_RESULT_SNAPSHOT_NOT_FOUND -> throw notFound(snapshot.getName());
                    case METADATA_RESULT_SNAPSHOT_EXISTS ->
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_SNAPSHOT_EXISTS,
                                "choose another name, or delete snapshot '" + snapshot.getName()
                                        + "' first: it exists");
                    case METADATA_RESULT_TOPIC_NOT_FOUND ->
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                                "choose another topic: '" + snapshot.getTopic() + "' was deleted");
                    default -> throw Refusal.invalid(reply.getMessage());
                });
    }
}
