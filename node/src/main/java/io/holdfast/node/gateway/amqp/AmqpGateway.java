package io.holdfast.node.gateway.amqp;

import io.holdfast.node.broker.BrokerSession;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.CommandGateway;
import io.holdfast.node.gateway.ContentMemory;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayMetrics;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Serves clients that speak AMQP 0-9-1. */
public final class AmqpGateway implements CommandGateway {
    private final Shared shared;
    private final Set<AmqpConnection> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean isDraining;

    /**
     * What all connections share.
     *
     * @param bodyBytesMax no queue takes a larger body; the broker checks the exact limit
     */
    record Shared(
            BrokerSession.Opener broker,
            String clusterId,
            int bodyBytesMax,
            ContentMemory memory,
            GatewayMetrics metrics) {}

    public AmqpGateway(GatewayContext gateway) {
        this(new Shared(
                gateway.broker(),
                gateway.catalog().clusterId(),
                gateway.config().limits().batchBytesMax(),
                gateway.contentMemory(),
                gateway.newMetrics(Setting.LISTEN_AMQP_PORT.gateway())));
    }

    AmqpGateway(Shared shared) {
        this.shared = shared;
    }

    @Override
    public CommandConnection.Protocol connected(CommandConnection connection) {
        AmqpConnection client = new AmqpConnection(connection, shared, () -> isDraining);
        connections.add(client);
        shared.metrics().connections().inc();
        connection.socket().closed().thenRun(() -> {
            connections.remove(client);
            shared.metrics().connections().dec();
        });
        return client;
    }

    @Override
    public void drain() {
        isDraining = true;
        connections.forEach(AmqpConnection::drain);
    }
}
