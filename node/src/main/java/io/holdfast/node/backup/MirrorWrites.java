package io.holdfast.node.backup;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.BackupHolds;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.queue.state.QueueCuts;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeadNumbers;
import io.holdfast.internal.v1.FencePartitionRequest;
import io.holdfast.internal.v1.FencePartitionResponse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MirrorDiscard;
import io.holdfast.internal.v1.MirrorFence;
import io.holdfast.internal.v1.MirrorNodeServiceGrpc;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.admin.MirrorTopics;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.request.EachPartition;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CopyBatchesRequest;
import io.holdfast.v1.CopyBatchesResponse;
import io.holdfast.v1.CopyQueuePositionRequest;
import io.holdfast.v1.CopyQueuePositionResponse;
import io.holdfast.v1.CopyScheduledRequest;
import io.holdfast.v1.CopyScheduledResponse;
import io.holdfast.v1.DiscardDivergedRequest;
import io.holdfast.v1.DiscardDivergedResponse;
import io.holdfast.v1.Mirror;
import io.holdfast.v1.MirrorRole;
import io.holdfast.v1.MirrorServiceGrpc;
import io.holdfast.v1.QueuePositionCut;
import io.holdfast.v1.SetMirrorRoleRequest;
import io.holdfast.v1.SetMirrorRoleResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Takes the writes of a mirror to the leaders of its partitions. Any thread. */
final class MirrorWrites {
    /** For each partition. Many may have to be activated. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final NodeContext node;
    private final LogServices log;
    private final MirrorTopics topics;

    MirrorWrites(NodeContext node, LogServices log, MirrorTopics topics) {
        this.node = node;
        this.log = log;
        this.topics = topics;
    }

    /** The metadata refuse the writes of clients from before the first fence until after the last. */
    CompletableFuture<SetMirrorRoleResponse> setRole(RequestContext context, SetMirrorRoleRequest request) {
        TopicRow topic = node.state().topic(request.getTopic(), request.getTopicId());
        CompletableFuture<?> done = request.getRole() == MirrorRole.MIRROR_ROLE_PROMOTED
                ? fenceAll(topic).thenCompose(ok -> topics.setRole(context.withDeadline(PATIENCE), topic, request))
                : topics.setRole(context, topic, request).thenCompose(this::fenceAll);
        return done.thenApply(ok -> SetMirrorRoleResponse.newBuilder()
                .setHeader(node.headers().header())
                .build());
    }

    private CompletableFuture<Void> fenceAll(TopicRow topic) {
        return EachPartition.run(
                Stream.of(topic).filter(TopicRole.COPY::isOf),
                node.executor(),
                partition -> fence(
                                node.ownRequest().withDeadline(PATIENCE),
                                FencePartitionRequest.newBuilder()
                                        .setTopicId(partition.topicId())
                                        .setPartition(partition.partition())
                                        .setMirror(topic.getMirror().toBuilder().clearQueueGroups())
                                        .setKeysVersion(topic.getAssignments(partition.partition())
                                                .getKeysVersion())
                                        .build())
                        .thenAccept(ok -> {}));
    }

    CompletableFuture<FencePartitionResponse> fence(RequestContext context, FencePartitionRequest request) {
        GroupId partition = GroupId.ofPartition(request.getTopicId(), request.getPartition());
        MirrorFence fence = MirrorFence.newBuilder()
                .setEpoch(request.getMirror().getEpoch())
                .setReadOnly(request.getMirror().getRole() == MirrorRole.MIRROR_ROLE_FOLLOWING)
                .setSkip(request.getMirror().getSkip())
                .setKeysVersion(request.getKeysVersion())
                .build();
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> {
                            PartitionReplica replica = log.appends().leaderReplica(partition);
                            CompletableFuture<?> done = replica.log().mirror().getEpoch() >= fence.getEpoch()
                                    ? CompletableFuture.completedFuture(null)
                                    : replica.commands().fence(fence);
                            return done.thenApply(ok -> FencePartitionResponse.getDefaultInstance());
                        },
                        leader -> MirrorNodeServiceGrpc.newFutureStub(leader).fencePartition(request));
    }

    CompletableFuture<CopyBatchesResponse> copyBatches(RequestContext context, CopyBatchesRequest request) {
        GroupId partition = node.state().group(request.getBatches().getPartition());
        checkFollowing(partition, request.getEpoch());
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> log.restores()
                                .copy(partition, request)
                                .thenApply(end -> CopyBatchesResponse.newBuilder()
                                        .setHeader(node.headers().header())
                                        .setNextOffset(end)
                                        .build()),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).copyBatches(request));
    }

    CompletableFuture<CopyScheduledResponse> copyScheduled(RequestContext context, CopyScheduledRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        Mirrors.checkEpoch(node.state().image().topic(partition.topicId()), request.getEpoch());
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> log.restores()
                                .copy(partition, request)
                                .thenApply(ok -> CopyScheduledResponse.newBuilder()
                                        .setHeader(node.headers().header())
                                        .build()),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).copyScheduled(request));
    }

    private void checkFollowing(GroupId partition, long epoch) {
        TopicRow topic = node.state().image().topic(partition.topicId());
        Mirror mirror = topic == null ? Mirror.getDefaultInstance() : topic.getMirror();
        if (mirror.getRole() != MirrorRole.MIRROR_ROLE_FOLLOWING || mirror.getEpoch() != epoch) {
            throw Mirrors.roleChanged();
        }
    }

    CompletableFuture<DiscardDivergedResponse> discard(RequestContext context, DiscardDivergedRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        checkFollowing(partition, request.getEpoch());
        if (node.state().image().holds().keepRecords()) {
            throw BackupHolds.refusal();
        }
        if (node.state().topic(request.getPartition().getTopic()).getConfig().hasStream()) {
            throw Refusal.invalid(
                    "delete the stream here, so that it is copied anew: its diverged records can have displaced others");
        }
        MirrorDiscard discard = MirrorDiscard.newBuilder()
                .setEpoch(request.getEpoch())
                .setFromOffset(request.getFromOffset())
                .setUntilOffset(request.getUntilOffset())
                .build();
        if (discard.getFromOffset() < 0 || discard.getFromOffset() >= discard.getUntilOffset()) {
            throw Refusal.invalid("set from_offset below until_offset");
        }
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> log.appends()
                                .leaderReplica(partition)
                                .commands()
                                .discard(discard)
                                .thenApply(ok -> DiscardDivergedResponse.newBuilder()
                                        .setHeader(node.headers().header())
                                        .build()),
                        leader -> MirrorServiceGrpc.newFutureStub(leader).discardDiverged(request));
    }

    CompletableFuture<CopyQueuePositionResponse> copyPosition(
            RequestContext context, CopyQueuePositionRequest request) {
        GroupId partition = node.state().group(request.getPartition());
        GroupRow group =
                node.state().image().groups().get(request.getPartition().getTopic(), request.getGroup());
        if (group == null) {
            throw ProgressRestore.notFound(request.getGroup());
        }
        BooleanSupplier isCurrent =
                () -> Mirrors.accepts(node.state().image().topic(partition.topicId()), request.getEpoch());
        if (!isCurrent.getAsBoolean() || !Mirrors.pauses(node.state().image(), group)) {
            throw Mirrors.roleChanged();
        }
        QueuePositionCut position = request.getPosition();
        QueueSeek seek = seek(position);
        List<QueueRestore> parts = Stream.concat(
                        position.getSettledList().stream(), position.getDeadLettersList().stream())
                .map(ProgressRestore::checked)
                .toList();
        return node.forwarder()
                .run(
                        context,
                        partition,
                        () -> {
                            PartitionReplica replica = log.appends().leaderReplica(partition);
                            replica.queues().checkLocal(seek.getOffset());
                            return replica.activate()
                                    .thenCompose(ok -> replica.queues()
                                            .coordinator()
                                            .operators()
                                            .mirror(group.getGroupId(), seek, parts, isCurrent))
                                    .thenApply(ok -> CopyQueuePositionResponse.newBuilder()
                                            .setHeader(node.headers().header())
                                            .build());
                        },
                        leader -> MirrorServiceGrpc.newFutureStub(leader).copyQueuePosition(request));
    }

    private static QueueSeek seek(QueuePositionCut position) {
        DeadNumbers numbers = QueueCuts.deadNumbers(position.getDeadLetterState());
        if (numbers == null) {
            throw Refusal.invalid("send the position as DescribeMirror has returned it: this one is not valid");
        }
        QueueSeek.Builder seek =
                QueueSeek.newBuilder().setOffset(position.getFloor()).setReplacesDead(true);
        return (position.getDeadLetterState().isEmpty() ? seek : seek.setDeadNumbers(numbers)).build();
    }
}
