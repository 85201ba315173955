package io.holdfast.node.gateway;

import io.holdfast.node.tls.ResumedSessions;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;

/** Closes a connection that has resumed the TLS session of a certificate that is no longer valid. On the event loop. */
final class CertificateExpiryCheck extends ChannelInboundHandlerAdapter {
    private final SslContext port;
    private boolean hasRefused;

    CertificateExpiryCheck(SslContext port) {
        this.port = port;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess() && hasExpired(context)) {
            hasRefused = true;
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private boolean hasExpired(ChannelHandlerContext context) {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        return tls != null
                && ResumedSessions.hasInvalidCertificate(port, tls.engine().getSession());
    }

    /** A request can arrive together with the end of the handshake. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (hasRefused) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }
}
