package io.holdfast.protocols.rabbitmq.channel;

import io.holdfast.consensus.Timer;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.protocols.rabbitmq.exchange.Topology;
import io.holdfast.protocols.rabbitmq.temporary.TemporaryQueues;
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
