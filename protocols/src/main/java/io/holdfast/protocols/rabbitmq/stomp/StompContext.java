package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.message.BrokerChannel;
import io.holdfast.node.message.BrokerDeclarations;
import io.holdfast.node.message.DeclaredView;
import java.util.concurrent.Executor;

/**
 * The state that the handlers of one STOMP connection share. As an executor, it runs tasks on the event loop, unless the connection has
 * closed.
 */
record StompContext(
        CommandConnection connection,
        StompReplyQueue replyQueue,
        BrokerDeclarations declarations,
        DeclaredView view,
        BrokerChannel channel,
        UnackedMessages unsettled,
        GatewayMetrics metrics,
        boolean servesJms)
        implements Executor {
    @Override
    public void execute(Runnable task) {
        connection.execute(task);
    }
}
