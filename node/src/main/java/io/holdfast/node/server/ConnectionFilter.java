package io.holdfast.node.server;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.ConnectionRegistry;
import io.holdfast.node.request.ConnectionMemory.Account;
import io.holdfast.node.request.GrpcDialect;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.request.UserConnections.Connection;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.response.ResponseRecipient;
import io.holdfast.node.tls.ResumedSessions;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Tells {@link UserConnections} and the registry when gRPC clients connect and disconnect, and disregards invalid certificates. */
final class ConnectionFilter extends ServerTransportFilter {
    private static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("connection");
    private static final Attributes.Key<ResponseRecipient> RECIPIENT = Attributes.Key.create("recipient");

    private static final Attributes.Key<Account> ACCOUNT = Attributes.Key.create("account");

    private static final Attributes.Key<ClientConnection> CLIENT = Attributes.Key.create("client");

    private final UserConnections connections;
    private final ConnectionRegistry registry;
    private final @Nullable SslContext port;
    private final ResponseBudget responses;
    /** gRPC shows only the addresses of a connection. */
    private final Map<Addresses, Channel> channels = new ConcurrentHashMap<>();

    private record Addresses(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    ConnectionFilter(
            UserConnections connections,
            ConnectionRegistry registry,
            @Nullable SslContext port,
            ResponseBudget responses) {
        this.port = port;
        this.registry = registry;
        this.responses = responses;
        this.connections = connections;
    }

    /** The connection of a call; null if the port does not count connections. */
    static @Nullable Connection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(CONNECTION);
    }

    /** Null on the port for other nodes. */
    static @Nullable ResponseRecipient recipientOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(RECIPIENT);
    }

    /** Null if the port does not count connections, or the connection has closed. */
    static @Nullable Account accountOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(ACCOUNT);
    }

    static ClientConnection clientOf(ServerCall<?, ?> call) {
        return Objects.requireNonNullElse(call.getAttributes().get(CLIENT), ClientConnection.NONE);
    }

    void accepted(Channel channel) {
        Addresses addresses = new Addresses(channel.localAddress(), channel.remoteAddress());
        registry.add(channel, GrpcDialect.OWN.protocol());
        channels.put(addresses, channel);
        channel.closeFuture().addListener(closed -> channels.remove(addresses, channel));
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        Connection connection = connections.opened();
        Attributes.Builder ready = attributes.toBuilder()
                .set(CONNECTION, connection)
                .set(
                        RECIPIENT,
                        responses.recipient(
                                () -> "grpc/" + connection.lastUser().name()));

        Channel channel = channels.get(new Addresses(
                attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        if (channel != null) {
            ready.set(ACCOUNT, BoundedServerChannel.accountOf(channel)).set(CLIENT, ClientConnection.of(channel));
            channel.pipeline().addFirst(new SilenceTimeout(ClientConnection.of(channel)::mayBeSilent));
        }
        SSLSession tls = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (tls != null && port != null && ResumedSessions.hasInvalidCertificate(port, tls)) {
            ready.discard(Grpc.TRANSPORT_ATTR_SSL_SESSION); // its calls are anonymous
        }
        return ready.build();
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        Connection connection = attributes == null ? null : attributes.get(CONNECTION);
        if (connection != null) { // null if the handshake failed
            connection.closed();
        }
    }
}
