package io.holdfast.node.queue.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.ReplicaQueues;
import io.holdfast.consensus.queue.state.SettledOffsets;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DescribePartitionSnapshotRequest;
import io.holdfast.internal.v1.DescribePartitionSnapshotResponse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.GroupSnapshotRow;
import io.holdfast.internal.v1.QueueSaveSnapshot;
import io.holdfast.internal.v1.SavePartitionSnapshotRequest;
import io.holdfast.internal.v1.SavePartitionSnapshotResponse;
import io.holdfast.internal.v1.SettledOffsetsRow;
import io.holdfast.internal.v1.SnapshotNodeServiceGrpc;
import io.holdfast.node.log.AppendValidator;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.SnapshotPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Takes the requests about a snapshot's states to the leaders of its partitions, and answers them there. Any thread; does not block. */
final class SnapshotPartitions {
    /** Most settled ranges of a partition in a backup, so that a restored state fits into a Raft entry. */
    private static final int BACKUP_RANGES_MAX = 5_000;
    /** The same for all partitions together, so that their states fit into a message. */
    private static final int BACKUP_RANGES_TOTAL_MAX = 100_000;
    /** A floor and the lengths of the ranges, as numbers of at most 10 bytes, with their tags. */
    private static final int STATE_BYTES_MAX = 20 * BACKUP_RANGES_MAX + 20;

    private final NodeContext node;
    private final AppendValidator appends;

    SnapshotPartitions(NodeContext node, AppendValidator appends) {
        this.node = node;
        this.appends = appends;
    }

    /** The operations that other nodes call. */
    ApiService service() {
        return ApiService.of(SnapshotNodeServiceGrpc.getServiceDescriptor())
                .unary(
                        SnapshotNodeServiceGrpc.getSavePartitionSnapshotMethod(),
                        (context, request) -> saveHere(request))
                .unary(SnapshotNodeServiceGrpc.getDescribePartitionSnapshotMethod(), this::describeHere)
                .build();
    }

    /** Saves the state of a group in the first partitions of its topic. */
    CompletableFuture<?> save(RequestContext context, long snapshotId, GroupRow group, int partitions) {
        return saveAll(
                context,
                snapshotId,
                partitions,
                p -> SavePartitionSnapshotRequest.newBuilder()
                        .setTopicId(group.getTopicId())
                        .setGroupId(group.getGroupId()));
    }

    /** Saves states from a backup. */
    CompletableFuture<?> restore(
            RequestContext context, long snapshotId, long topicId, List<SettledOffsetsRow> states) {
        return saveAll(
                context,
                snapshotId,
                states.size(),
                p -> SavePartitionSnapshotRequest.newBuilder()
                        .setTopicId(topicId)
                        .setSave(QueueSaveSnapshot.newBuilder().setRestored(states.get(p))));
    }

    /** @throws Refusal if {@link #describe} cannot have returned this state */
    static SettledOffsetsRow parse(ByteString state) {
        try {
            if (state.size() <= STATE_BYTES_MAX) {
                SettledOffsetsRow row = SettledOffsetsRow.parseFrom(state);
                if (row.getLengthsCount() <= 2 * BACKUP_RANGES_MAX
                        && row.getUnknownFields().asMap().isEmpty()
                        && SettledOffsets.isValid(row)) {
                    return row;
                }
            }
            throw damaged();
        } catch (InvalidProtocolBufferException e) {
            throw damaged();
        }
    }

    private static Refusal damaged() {
        return Refusal.invalid("send the states as DescribeSnapshot has returned them: one is damaged");
    }

    private CompletableFuture<?> saveAll(
            RequestContext context,
            long snapshotId,
            int partitions,
            IntFunction<SavePartitionSnapshotRequest.Builder> requests) {
        List<CompletableFuture<SavePartitionSnapshotResponse>> parts = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            SavePartitionSnapshotRequest.Builder part = requests.apply(p).setPartition(p);
            part.getSaveBuilder().setSnapshotId(snapshotId);
            SavePartitionSnapshotRequest request = part.build();
            parts.add(node.forwarder()
                    .run(
                            context,
                            GroupId.ofPartition(request.getTopicId(), p),
                            () -> saveHere(request),
                            leader -> SnapshotNodeServiceGrpc.newFutureStub(leader)
                                    .savePartitionSnapshot(request)));
        }
        return GrpcFutures.all(parts);
    }

    private CompletableFuture<SavePartitionSnapshotResponse> saveHere(SavePartitionSnapshotRequest request) {
        if (!request.getSave().hasRestored()) {
            node.state().queueGroup(request.getGroupId()); // says whether the group was deleted, or is not known yet
        }
        ReplicaQueues queues = appends.leaderReplica(GroupId.ofPartition(request.getTopicId(), request.getPartition()))
                .queues();
        return queues.whenActive()
                .thenCompose(ok -> queues.coordinator().snapshots().save(request.getGroupId(), request.getSave()))
                .thenApply(ok -> SavePartitionSnapshotResponse.getDefaultInstance());
    }

    /** Completes with a result for each partition that the topic has now. */
    CompletableFuture<List<SnapshotPartition>> describe(
            RequestContext context, GroupSnapshotRow snapshot, boolean withStates) {
        int partitions = node.state()
                .topic(snapshot.getSnapshot().getTopic(), snapshot.getTopicId())
                .getAssignmentsCount();
        return GrpcFutures.all(IntStream.range(0, partitions)
                .mapToObj(p -> {
                    DescribePartitionSnapshotRequest.Builder request = DescribePartitionSnapshotRequest.newBuilder()
                            .setTopicId(snapshot.getTopicId())
                            .setPartition(p)
                            .setSnapshotId(p < snapshot.getPartitions() ? snapshot.getSnapshotId() : 0);
                    if (withStates) {
                        request.setRangesMax(Math.min(BACKUP_RANGES_MAX, BACKUP_RANGES_TOTAL_MAX / partitions));
                    }
                    return describe(context, request.build());
                })
                .toList());
    }

    private CompletableFuture<SnapshotPartition> describe(
            RequestContext context, DescribePartitionSnapshotRequest request) {
        return node.forwarder()
                .read(
                        context,
                        GroupId.ofPartition(request.getTopicId(), request.getPartition()),
                        () -> describeHere(context, request),
                        leader -> SnapshotNodeServiceGrpc.newFutureStub(leader).describePartitionSnapshot(request),
                        DescribePartitionSnapshotResponse.getDefaultInstance())
                .handle((answer, failure) -> failure == null
                        ? answer.getPartition().toBuilder()
                        : SnapshotPartition.newBuilder().setError(Errors.item(failure)))
                .thenApply(part -> part.setPartition(request.getPartition()).build());
    }

    private CompletableFuture<DescribePartitionSnapshotResponse> describeHere(
            RequestContext context, DescribePartitionSnapshotRequest request) {
        return appends.readableReplica(context, GroupId.ofPartition(request.getTopicId(), request.getPartition()))
                .thenApplyAsync(
                        replica -> DescribePartitionSnapshotResponse.newBuilder()
                                .setPartition(replica.queues()
                                        .coordinator()
                                        .snapshots()
                                        .describe(
                                                request.getSnapshotId(),
                                                request.hasRangesMax() ? request.getRangesMax() : null))
                                .build(),
                        node.executor());
    }
}
