package io.holdfast.node.consumer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupCoordinator;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.CommittedOffsetCut;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.CopyOffsetsRequest;
import io.holdfast.v1.CopyOffsetsResponse;
import io.holdfast.v1.MirrorServiceGrpc;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Gives consumer groups the offsets that they have at the source of a mirror. Any thread. */
public final class MirroredOffsets {
    /** It must fit into the smallest Raft entry. */
    private static final int REQUEST_BYTES_MAX = 48 << 10;

    private final NodeContext node;
    private final GroupShards shards;
    private final LocalShards local;
    private final OutsideMembers outside;

    MirroredOffsets(NodeContext node, GroupShards shards, LocalShards local, OutsideMembers outside) {
        this.node = node;
        this.shards = shards;
        this.local = local;
        this.outside = outside;
    }

    public CompletableFuture<CopyOffsetsResponse> copy(RequestContext context, CopyOffsetsRequest request) {
        String group = request.getGroup();
        GroupNames.checkGroup(group);
        if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
            throw Refusal.invalid("send at most " + REQUEST_BYTES_MAX + " bytes of offsets at a time");
        }
        ConsumerGroupConfig config = ConsumerGroupRequests.complete(request.getConfig());
        return shards.forMember(context, group)
                .thenCompose(shard -> node.forwarder()
                        .run(
                                context,
                                shard,
                                () -> local.onLeader(
                                                shard,
                                                coordinator ->
                                                        coordinator.views().exists(group)
                                                                ? write(coordinator, request)
                                                                : coordinator
                                                                        .create(group, config)
                                                                        .thenCompose(ok -> write(coordinator, request)))
                                        .thenApply(hasOwn -> CopyOffsetsResponse.newBuilder()
                                                .setHeader(node.headers().header())
                                                .setHasOwnOffsets(hasOwn)
                                                .build()),
                                leader ->
                                        MirrorServiceGrpc.newFutureStub(leader).copyOffsets(request)));
    }

    private CompletableFuture<Boolean> write(ConsumerGroupCoordinator coordinator, CopyOffsetsRequest request) {
        TopicRow topic = node.state().topic(request.getTopic());
        Mirrors.checkEpoch(topic, request.getEpoch());
        if (outside.read(request.getGroup(), topic.getName())) {
            return CompletableFuture.completedFuture(true);
        }
        if (request.getOffsetsCount() == 0) {
            return coordinator
                    .changeInterest(request.getGroup(), Set.of(topic.getTopicId()), Set.of())
                    .thenApply(ok -> false);
        }
        return coordinator.mirror(
                request.getGroup(),
                request.getOffsetsList().stream()
                        .map(offset -> row(topic, offset))
                        .toList(),
                topic.getMirror().getSourceEpoch(),
                () -> Mirrors.checkEpoch(node.state().image().topic(topic.getTopicId()), request.getEpoch()));
    }

    private OffsetRow row(TopicRow topic, CommittedOffsetCut offset) {
        GroupId partition = node.state().group(topic, offset.getPartition());
        GroupNames.checkMetadata(offset.getMetadata());
        if (offset.getOffset() < 0) {
            throw Refusal.invalid("use offsets below 2^63");
        }
        return OffsetRow.newBuilder()
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setOffset(offset.getOffset())
                .setMetadata(offset.getMetadata())
                .build();
    }
}
