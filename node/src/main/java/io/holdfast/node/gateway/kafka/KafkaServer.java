package io.holdfast.node.gateway.kafka;

import io.holdfast.consensus.Timer;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.GatewayPort;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.security.UserAuthenticator;
import io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The port for clients that speak Kafka's protocol. Listens from its construction until it is closed. */
public final class KafkaServer implements Closeable {
    private final KafkaCalls calls;
    private final GatewayPort port;

    /**
     * @param tls null: connections are not encrypted
     * @param authenticator checks passwords of SASL, and certificates
     * @param users counts their connections
     * @param memory for the requests of all connections
     */
    public KafkaServer(
            GatewayContext gateway,
            UserAuthenticator authenticator,
            UserConnections users,
            RequestMemory memory,
            @Nullable SslContext tls)
            throws IOException {
        NodeContext node = gateway.node();
        GatewayOperations operations = gateway.operations();
        NodeConfig config = gateway.config();
        calls = new KafkaCalls(gateway);
        ArrivalMemory arrivals = new ArrivalMemory(memory, Timer.of(node.timer()));
        port = new GatewayPort("kafka", config, config.kafkaPort(), Setting.LISTEN_KAFKA_PORT, tls, channel -> {
            KafkaConnection connection =
                    new KafkaConnection(channel, node, calls, operations, authenticator, users.opened(), arrivals);
            channel.pipeline().addLast(connection.frames(), connection);
        });
    }

    @Override
    public void close() {
        port.close();
        calls.close();
    }
}
