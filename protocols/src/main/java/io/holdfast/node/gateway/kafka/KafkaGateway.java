package io.holdfast.node.gateway.kafka;

import io.holdfast.node.gateway.GatewayConnection;
import io.holdfast.node.gateway.RequestGateway;
import io.holdfast.protocols.kafka.KafkaContext;

/** Serves clients that speak Kafka's protocol. */
public final class KafkaGateway implements RequestGateway {
    private final KafkaContext gateway;
    private final KafkaCalls calls;

    public KafkaGateway(KafkaContext gateway) {
        this.gateway = gateway;
        this.calls = new KafkaCalls(gateway);
    }

    @Override
    public GatewayConnection.Protocol connected(GatewayConnection connection) {
        return new KafkaConnection(connection, gateway, calls);
    }

    @Override
    public void close() {
        calls.close();
    }
}
