package io.holdfast.client;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Makes the sockets to one address, and fails those that get no first byte in time. The system of a paused node accepts connections, and gRPC
 * would keep all calls waiting for the handshake. After the failure they are refused as not sent, and can go to another node. Thread-safe.
 */
final class HandshakeTimeout implements ChannelFactory<NioSocketChannel> {
    /** So that a node that is only slow can be reached. Only calls after {@link Connections#afresh} wait for these attempts. */
    private static final int FACTOR_AFTER_FAILURE = 10;

    private final Duration timeout;
    private final Runnable onTimeout;
    private volatile boolean hasFailed;

    HandshakeTimeout(Duration timeout, Runnable onTimeout) {
        this.timeout = timeout;
        this.onTimeout = onTimeout;
    }

    @Override
    public NioSocketChannel newChannel() {
        NioSocketChannel socket = new NioSocketChannel();
        socket.pipeline().addFirst(new FirstRead(timeout.toMillis() * (hasFailed ? FACTOR_AFTER_FAILURE : 1)));
        return socket;
    }

    private final class FirstRead extends ReadTimeoutHandler {
        FirstRead(long timeoutMs) {
            super(timeoutMs, TimeUnit.MILLISECONDS);
        }

        /** The first handshake of a JVM loads many classes before it sends anything. */
        @Override
        public void channelActive(ChannelHandlerContext context) throws Exception {
            super.channelActive(context);
            resetReadTimeout();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            hasFailed = false;
            context.pipeline().remove(this);
            context.fireChannelRead(bytes);
        }

        @Override
        protected void readTimedOut(ChannelHandlerContext context) {
            hasFailed = true;
            onTimeout.run();
            context.fireExceptionCaught(
                    new ConnectException("the node has accepted the connection, but sends nothing"));
            context.close();
        }
    }
}
