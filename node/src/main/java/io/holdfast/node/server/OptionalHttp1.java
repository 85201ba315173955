package io.holdfast.node.server;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the connections of HTTP/1 away from gRPC, before their TLS handshake. They still count for the port's limit. gRPC has no public API
 * for this; PubSubRestIT would detect a change in gRPC. Any thread.
 */
final class OptionalHttp1 implements ProtocolNegotiator {
    private final ProtocolNegotiator negotiator;
    private volatile @Nullable Consumer<Channel> server;

    OptionalHttp1(ProtocolNegotiator negotiator) {
        this.negotiator = negotiator;
    }

    /** Until this call, gRPC gets all connections. */
    void passTo(Consumer<Channel> http) {
        server = http;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        Consumer<Channel> http = server;
        if (http == null) {
            return negotiator.newHandler(grpc);
        }
        return new ProtocolDetector() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                ClientProtocol protocol = ClientProtocol.of(in);
                if (protocol == ClientProtocol.GRPC) {
                    continueWith(context, negotiator.newHandler(grpc));
                } else if (protocol == ClientProtocol.HTTP_1) {
                    pass(context, http);
                }
            }
        };
    }

    /** Without its handlers, gRPC cannot close the connection when its time for the handshake is over. */
    private static void pass(ChannelHandlerContext first, Consumer<Channel> http) {
        while (!first.equals(first.pipeline().lastContext())) {
            first.pipeline().removeLast();
        }
        http.accept(first.channel());
        first.fireChannelActive();
        first.pipeline().remove(first.handler()); // forwards the received bytes
    }

    @Override
    public AsciiString scheme() {
        return negotiator.scheme();
    }

    @Override
    public void close() {
        negotiator.close();
    }
}
