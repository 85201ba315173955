package io.holdfast.node.broker;

import io.holdfast.consensus.Timer;
import io.holdfast.node.exchange.Topology;
import io.holdfast.node.live.LiveBus;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.router.Router;
import io.holdfast.node.router.TopicSender;
import io.holdfast.node.temporary.TemporaryQueues;
import java.util.function.Supplier;

/** What all publishers of a node share. */
record BrokerParts(
        NodeContext node,
        Topology topology,
        Router router,
        LiveBus bus,
        TemporaryQueues temporaries,
        Copies copies,
        NodeTransactions transactions,
        BrokerMetrics metrics) {

    Courier newCourier(Supplier<RequestContext> contexts) {
        return new Courier(new TopicSender(router, contexts), temporaries, Timer.of(node.timer(), node.executor()));
    }
}
