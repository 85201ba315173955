package io.holdfast.protocols.rocketmq;

import com.google.common.net.HostAndPort;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.CommandGateway;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.OpenConnections;
import java.util.Objects;

/** Serves clients that speak the remoting protocol of RocketMQ, as their name server and as a broker. */
public final class RocketMqGateway implements CommandGateway {
    static final String NAME = Setting.LISTEN_ROCKETMQ_PORT.gateway();

    final RequestTable requests = new RequestTable();
    final GatewayMetrics metrics;
    final HostAndPort address;
    private final OpenConnections<RocketMqSession> connections;

    public RocketMqGateway(GatewayContext gateway) {
        metrics = gateway.newMetrics(NAME);
        address = HostAndPort.fromString(
                Objects.requireNonNull(gateway.config().advertised().gateways().get(NAME)));
        connections = new OpenConnections<>(metrics.connections());
    }

    @Override
    public CommandConnection.Protocol connected(CommandConnection connection) {
        return connections.add(connection, new RocketMqSession(connection, this));
    }
}
