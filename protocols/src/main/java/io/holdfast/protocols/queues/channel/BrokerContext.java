package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Timer;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.TopicSender;
import io.holdfast.protocols.queues.exchange.Topology;
import io.holdfast.protocols.queues.temporary.TemporaryQueues;
import java.util.function.Supplier;

/** The services that all AMQP and STOMP publishers of a node share. */
public record BrokerContext(
        NodeContext node,
        Topology topology,
        Router router,
        LiveBus bus,
        TemporaryQueues temporaries,
        CopyRouter copies,
        NodeTransactions transactions,
        BrokerMetrics metrics) {

    public CopySender newCopySender(Supplier<RequestContext> contexts) {
        return new CopySender(new TopicSender(router, contexts), temporaries, Timer.of(node.timer(), node.executor()));
    }
}
