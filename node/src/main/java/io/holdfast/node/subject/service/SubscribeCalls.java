package io.holdfast.node.subject.service;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.PartitionEnds;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.OpenStreams;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.subject.router.Router;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.time.Duration;

/** The Subscribe calls of a node. It passes the time and changes of homes on to them. Any thread. */
final class SubscribeCalls implements AutoCloseable {
    /** A sign of life follows a whole tick without a response, so after two ticks at the latest. */
    private static final long TICK_MS = 2_500;

    private final Shared shared;
    private final OpenStreams<SubscribeCall> calls;
    private final Runnable watcher = this::stateChanged;
    private final Runnable checkSoon;
    private volatile MetadataImage seen;

    /** What all calls use. */
    record Shared(NodeContext node, Router router, MetadataRefresh refresh, HomeReads reads, PartitionEnds ends) {}

    SubscribeCalls(NodeContext node, Router router, ApiCalls api) {
        HomeReads reads = new HomeReads(node, api);
        shared = new Shared(
                node,
                router,
                new MetadataRefresh(node.state(), node.metadata(), node.executor()),
                reads,
                new PartitionEnds(reads, node.executor(), Timer.of(node.timer(), node.executor())));
        seen = node.state().image();
        calls = new OpenStreams<>(node, TICK_MS, SubscribeCall::tick, call -> call.end(draining()));
        checkSoon = ThreadPools.coalescing(node.executor(), () -> calls.forEach(SubscribeCall::checkAgain));
        node.state().watch(watcher);
    }

    void subscribe(RequestContext context, SubscribeRequest request, ResponseStream<SubscribeResponse> to) {
        SubscribeCall call = new SubscribeCall(shared, context, request, to, this::forget);
        shared.node.access().openCalls().add(call);
        calls.add(call);
        call.start();
    }

    private void forget(SubscribeCall call) {
        calls.remove(call);
        shared.node.access().openCalls().remove(call);
    }

    private synchronized void stateChanged() {
        MetadataImage image = shared.node.state().image();
        boolean concernsCalls = image.homes() != seen.homes();
        seen = image;
        if (concernsCalls && !calls.isEmpty()) {
            checkSoon.run();
        }
    }

    /** Ends all calls, and refuses new ones, so that their clients continue at another node. */
    void drain() {
        calls.drain();
    }

    private Refusal draining() {
        return Refusal.later(
                ErrorReason.ERROR_REASON_UNAVAILABLE,
                "subscribe at another node, after your last position: node "
                        + shared.node.state().nodeId() + " stops",
                Duration.ZERO);
    }

    @Override
    public void close() {
        shared.node.state().unwatch(watcher);
        calls.close();
    }
}
