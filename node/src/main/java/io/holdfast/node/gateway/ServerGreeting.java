package io.holdfast.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the first bytes of a protocol in which the server speaks first. On a port with TLS, most clients expect them in plain text, and then
 * begin the handshake. A client that begins the handshake at once gets them encrypted. On the event loop.
 */
final class ServerGreeting extends ChannelInboundHandlerAdapter {
    /** How long a client has to begin with the handshake. All other clients of a port with TLS wait that long. */
    private static final int HANDSHAKE_FIRST_MS = 100;
    /** The first byte of a TLS record of the handshake. */
    private static final byte HANDSHAKE = 22;

    private final byte[] bytes;
    private @Nullable Future<?> timeout;

    private ServerGreeting(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Call it before the client's first bytes are read. */
    static void send(Channel channel, byte[] bytes) {
        if (channel.pipeline().get(SslHandler.class) == null
                && channel.pipeline().get(OptionalSslHandler.class) == null) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        } else {
            channel.pipeline().addFirst(new ServerGreeting(bytes));
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor().schedule(() -> sendPlain(context), HANDSHAKE_FIRST_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf first = (ByteBuf) message;
        if (first.isReadable() && first.getByte(first.readerIndex()) == HANDSHAKE) {
            context.pipeline().addLast(new AfterHandshake()).remove(this);
        } else {
            sendPlain(context);
        }
        context.fireChannelRead(message);
    }

    /** This handler is the first, so what it writes does not pass TLS. */
    private void sendPlain(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        context.pipeline().remove(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    private final class AfterHandshake extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            context.fireUserEventTriggered(event);
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                context.writeAndFlush(Unpooled.wrappedBuffer(bytes));
                context.pipeline().remove(this);
            }
        }
    }
}
