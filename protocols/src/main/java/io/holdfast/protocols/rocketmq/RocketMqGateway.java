package io.holdfast.protocols.rocketmq;

import com.google.common.net.HostAndPort;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.CommandGateway;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayMetrics;
import io.holdfast.node.gateway.OpenConnections;
import io.holdfast.node.gateway.PullGroups;
import io.holdfast.v1.TopicConfig;
import java.util.Objects;

/** Serves clients that speak the remoting protocol of RocketMQ, as their name server and as a broker. */
public final class RocketMqGateway implements CommandGateway {
    static final String NAME = Setting.LISTEN_ROCKETMQ_PORT.gateway();

    final RequestTable requests = new RequestTable();
    final GatewayMetrics metrics;
    final HostAndPort address;
    private final OpenConnections<RocketMqSession> connections;

    public RocketMqGateway(GatewayContext gateway, PullGroups groups) {
        metrics = gateway.newMetrics(NAME);
        address = HostAndPort.fromString(
                Objects.requireNonNull(gateway.config().advertised().gateways().get(NAME)));
        connections = new OpenConnections<>(metrics.connections());
        Retries retries = new Retries(
                groups,
                TopicConfig.newBuilder()
                        .setPartitions(1)
                        .setMaxMessageBytes(gateway.config().limits().topicBatchBytesMax())
                        .build());
        serveConsumers(gateway, groups, retries);
    }

    private void serveConsumers(GatewayContext gateway, PullGroups groups, Retries retries) {
        Heartbeats heartbeats = new Heartbeats(groups.members(), metrics);
        QueueOffsets offsets = new QueueOffsets(gateway.catalog(), groups);
        heartbeats.addTo(requests);
        offsets.addTo(requests);
        retries.addTo(requests);
        new QueueLocks(groups).addTo(requests);
        new Pulls(groups, heartbeats, offsets, retries, metrics).addTo(requests);
    }

    @Override
    public CommandConnection.Protocol connected(CommandConnection connection) {
        return connections.add(connection, new RocketMqSession(connection, this));
    }
}
