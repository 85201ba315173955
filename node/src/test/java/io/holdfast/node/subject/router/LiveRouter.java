package io.holdfast.node.subject.router;

import io.holdfast.consensus.Timer;
import io.holdfast.node.log.producer.FakeHomeLog;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.subject.live.LiveBus;
import java.util.concurrent.CompletableFuture;

/** The router of a node that has no logs and no bound queues, and is always sure of that. */
public final class LiveRouter {
    private LiveRouter() {}

    public static Router of(NodeContext node, LiveBus bus, UserRates rates) {
        Router router = new Router(
                node,
                bus,
                rates,
                new FakeHomeLog().sender(Timer.of(node.timer(), node.executor())),
                FakeHomeLog::open,
                () -> CompletableFuture.completedFuture(true),
                Timer.of(node.timer(), node.executor()));
        router.serve(new FakeQueues());
        return router;
    }
}
