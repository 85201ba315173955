package io.holdfast.node.thinclient;

import io.holdfast.consensus.Timer;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.PartitionEnds;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.OpenStreams;
import io.holdfast.v1.RecordServiceGrpc;
import java.util.concurrent.CompletableFuture;

/** Adds RecordService to the API, and passes the time and the stop of the node on to its streams. Any thread. */
public final class RecordServices implements AutoCloseable {
    private final OpenStreams<DeliveringCall<?>> calls;

    /** What all streams use. */
    record Shared(
            NodeContext node,
            ApiCalls api,
            MetadataRefresh refresh,
            HomeReads reads,
            PartitionEnds ends,
            Timer timer) {}

    public RecordServices(NodeContext node, LogServices log, ApiCalls api) {
        Timer timer = Timer.of(node.timer(), node.executor());
        MetadataRefresh refresh = new MetadataRefresh(node.state(), node.metadata(), node.executor());
        HomeReads reads = new HomeReads(node, api);
        Shared shared = new Shared(node, api, refresh, reads, new PartitionEnds(reads, node.executor(), timer), timer);
        calls = new OpenStreams<>(node, DeliveringCall.TICK_MS, DeliveringCall::tick, DeliveringCall::drain);
        node.api()
                .add(ApiService.of(RecordServiceGrpc.getServiceDescriptor())
                        .unary(RecordServiceGrpc.getProduceMethod(), new ProduceOperation(node, log, refresh))
                        .streaming(
                                RecordServiceGrpc.getFollowMethod(),
                                (context, to) -> started(new FollowCall(shared, context, to)))
                        .streaming(
                                RecordServiceGrpc.getConsumeMethod(),
                                (context, to) -> started(new ConsumeCall(shared, context, to)))
                        .build());
    }

    private <C extends DeliveringCall<?>> C started(C call) {
        CompletableFuture<Void> closed = call.start();
        calls.add(call);
        closed.thenRun(() -> calls.remove(call));
        return call;
    }

    /** Ends all streams, and refuses new ones, so that their clients continue at another node. */
    public void drain() {
        calls.drain();
    }

    @Override
    public void close() {
        calls.close();
    }
}
