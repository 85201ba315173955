package io.holdfast.node.gateway;

import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.node.request.InboundMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.server.NodeSockets;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The resources that the ports of all gateways share.
 *
 * @param tls null: connections are not encrypted. With {@code security.plaintext: accept}, each client chooses
 * @param users counts their connections
 * @param memory for the requests of all connections
 */
public record GatewayPorts(
        NodeConfig config,
        @Nullable SslContext tls,
        UserConnections users,
        ConnectionRegistry registry,
        NodeSockets sockets,
        InboundMemory memory,
        ResponseBudget responses) {
    /**
     * Starts to listen.
     *
     * @param protocol names the threads and the connections
     * @param setting names the port in error messages
     * @param handlers adds the handlers of the protocol to a new connection
     */
    public GatewayPort open(String protocol, int port, Setting setting, Consumer<ClientSocket> handlers)
            throws IOException {
        registry.addProtocol(protocol);
        return new GatewayPort(
                protocol,
                config,
                port,
                setting,
                tls,
                memory.connections(),
                sockets,
                channel -> handlers.accept(socket(channel, protocol)));
    }

    /** For a port whose connections begin in plain text. They can then start this TLS. */
    GatewayPorts withoutTls() {
        return new GatewayPorts(config, null, users, registry, sockets, memory, responses);
    }

    /** Call it once for each connection. */
    public ClientSocket socket(Channel channel, String protocol) {
        registry.add(channel, protocol);
        return new ClientSocket(channel, users, memory, responses);
    }
}
