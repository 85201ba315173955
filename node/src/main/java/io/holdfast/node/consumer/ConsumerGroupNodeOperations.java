package io.holdfast.node.consumer;

import io.holdfast.internal.v1.ConsumerGroupNodeServiceGrpc;
import io.holdfast.internal.v1.DescribeInShardRequest;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.ListPositionsRequest;
import io.holdfast.internal.v1.ListPositionsResponse;
import io.holdfast.internal.v1.ListShardRequest;
import io.holdfast.internal.v1.ListShardResponse;
import io.holdfast.internal.v1.MeasureLagRequest;
import io.holdfast.internal.v1.MeasureLagResponse;
import io.holdfast.internal.v1.SeekInShardRequest;
import io.holdfast.internal.v1.SeekInShardResponse;
import io.holdfast.internal.v1.UpdateInShardRequest;
import io.holdfast.internal.v1.UpdateInShardResponse;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import java.util.concurrent.CompletableFuture;

/** The operations that other nodes call for consumer groups. Any thread. */
final class ConsumerGroupNodeOperations {
    private final GroupShards shards;
    private final LocalShards local;

    ConsumerGroupNodeOperations(GroupShards shards, LocalShards local) {
        this.shards = shards;
        this.local = local;
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(ConsumerGroupNodeServiceGrpc.getServiceDescriptor())
                .unary(ConsumerGroupNodeServiceGrpc.getListShardMethod(), this::listShard)
                .unary(ConsumerGroupNodeServiceGrpc.getDescribeInShardMethod(), this::describeInShard)
                .unary(ConsumerGroupNodeServiceGrpc.getSeekInShardMethod(), this::seekInShard)
                .unary(ConsumerGroupNodeServiceGrpc.getUpdateInShardMethod(), this::updateInShard)
                .unary(ConsumerGroupNodeServiceGrpc.getListPositionsMethod(), this::listPositions)
                .unary(ConsumerGroupNodeServiceGrpc.getMeasureLagMethod(), this::measureLag)
                .build();
    }

    private CompletableFuture<ListShardResponse> listShard(RequestContext context, ListShardRequest request) {
        return local.list(context, request, shards);
    }

    private CompletableFuture<DescribeInShardResponse> describeInShard(
            RequestContext context, DescribeInShardRequest request) {
        return local.describe(context, shards.of(request.getName()), request);
    }

    private CompletableFuture<SeekInShardResponse> seekInShard(RequestContext context, SeekInShardRequest request) {
        return local.seek(shards.of(request.getName()), request);
    }

    private CompletableFuture<UpdateInShardResponse> updateInShard(
            RequestContext context, UpdateInShardRequest request) {
        return shards.forMember(context, request.getName()).thenCompose(shard -> local.update(shard, request));
    }

    private CompletableFuture<ListPositionsResponse> listPositions(
            RequestContext context, ListPositionsRequest request) {
        return local.positions(request, shards);
    }

    private CompletableFuture<MeasureLagResponse> measureLag(RequestContext context, MeasureLagRequest request) {
        return local.measure(request);
    }
}
