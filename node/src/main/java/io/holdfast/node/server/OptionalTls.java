package io.holdfast.node.server;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.util.List;

/**
 * Accepts encrypted and unencrypted connections on the same gRPC port, while a cluster changes to encryption. gRPC has no public API for
 * this, so an upgrade of gRPC may change the classes used here; SecuredClusterIT would detect that.
 */
final class OptionalTls implements ProtocolNegotiator {
    private static final int BYTES_TO_TELL = 5;

    private final ProtocolNegotiator encrypted;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();

    OptionalTls(SslContext tls) {
        this.encrypted = InternalProtocolNegotiators.serverTls(tls);
    }

    @Override
    public AsciiString scheme() {
        return encrypted.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ProtocolDetector() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                if (in.readableBytes() >= BYTES_TO_TELL) {
                    continueWith(context, (SslHandler.isEncrypted(in, false) ? encrypted : plain).newHandler(grpc));
                }
            }
        };
    }

    @Override
    public void close() {
        encrypted.close();
        plain.close();
    }
}
