package io.holdfast.node.consumer;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupNodeServiceGrpc;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.DescribeInShardRequest;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.ListPositionsRequest;
import io.holdfast.internal.v1.ListPositionsResponse;
import io.holdfast.internal.v1.ListShardRequest;
import io.holdfast.internal.v1.ListShardResponse;
import io.holdfast.internal.v1.SeekInShardRequest;
import io.holdfast.internal.v1.SeekInShardResponse;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;

/** Sends questions to the leaders of shards, on this or another node. Any thread. */
final class ShardLeaders {
    private final GroupShards shards;
    private final LocalShards local;
    private final Forwarder forwarder;

    ShardLeaders(GroupShards shards, LocalShards local, Forwarder forwarder) {
        this.shards = shards;
        this.local = local;
        this.forwarder = forwarder;
    }

    CompletableFuture<ListShardResponse> list(RequestContext context, GroupId shard, boolean withOutsideMembers) {
        ListShardRequest request = ListShardRequest.newBuilder()
                .setTopicId(shard.topicId())
                .setShard(shard.partition())
                .setWithOutsideMembers(withOutsideMembers)
                .build();
        return forwarder.read(
                context,
                shard,
                () -> local.list(context, request, shards),
                node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).listShard(request),
                ListShardResponse.getDefaultInstance());
    }

    CompletableFuture<ListPositionsResponse> positions(
            RequestContext context, GroupId shard, ListPositionsRequest question) {
        ListPositionsRequest request = question.toBuilder()
                .setTopicId(shard.topicId())
                .setShard(shard.partition())
                .build();
        return forwarder.run(
                context,
                shard,
                () -> local.positions(request, shards),
                node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).listPositions(request));
    }

    CompletableFuture<DescribeInShardResponse> describe(RequestContext context, String name) {
        return describe(context, name, false);
    }

    CompletableFuture<DescribeInShardResponse> describe(
            RequestContext context, String name, boolean withOutsideMembers) {
        GroupId shard = shards.of(name);
        DescribeInShardRequest request = DescribeInShardRequest.newBuilder()
                .setName(name)
                .setWithOutsideMembers(withOutsideMembers)
                .build();
        return forwarder.run(
                context,
                shard,
                () -> local.describe(context, shard, request),
                node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).describeInShard(request));
    }

    CompletableFuture<UpdateInShardResponse> update(RequestContext context, UpdateInShardRequest request) {
        return shards.forMember(context, request.getName())
                .thenCompose(shard -> forwarder.run(
                        context,
                        shard,
                        () -> local.update(shard, request),
                        node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).updateInShard(request)));
    }

    CompletableFuture<SeekInShardResponse> seek(RequestContext context, String name, ConsumerGroupSeek seek) {
        GroupId shard = shards.of(name);
        SeekInShardRequest request =
                SeekInShardRequest.newBuilder().setName(name).setSeek(seek).build();
        return forwarder.run(
                context,
                shard,
                () -> local.seek(shard, request),
                node -> ConsumerGroupNodeServiceGrpc.newFutureStub(node).seekInShard(request));
    }
}
