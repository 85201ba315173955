package io.holdfast.node.server;

import io.holdfast.node.response.ResponseSink;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.nio.AbstractNioChannel;

/** Measures how many bytes the kernel has taken from a channel. It must be the first handler of the pipeline. Any thread. */
public final class SocketSink extends ChannelOutboundHandlerAdapter implements ResponseSink {
    private final Channel channel;
    private volatile long sentBytes;

    // On the event loop.
    private long writtenBytes;
    private long flushedBytes;

    public SocketSink(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        writtenBytes += bytesOf(message);
        context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        flushedBytes = writtenBytes;
        context.flush();
    }

    /** As of the call before. */
    @Override
    public long sentBytes() {
        channel.eventLoop().execute(this::measure);
        return sentBytes;
    }

    /** Returns how many bytes the kernel has taken. On the event loop. */
    public long measure() {
        writeWhatFits(channel);
        ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
        long[] sent = {flushedBytes};
        if (waiting != null) {
            try {
                waiting.forEachFlushedMessage(message -> {
                    sent[0] -= bytesOf(message);
                    return true;
                });
            } catch (Exception e) {
                throw new IllegalStateException("only the visitor can throw", e);
            }
        }
        sentBytes = sent[0];
        return sent[0];
    }

    /**
     * Linux reports a socket as writable only when a third of its buffer is free, which can be megabytes. Without this call, a slow client
     * would look like one that has stopped. On the event loop.
     */
    static void writeWhatFits(Channel channel) {
        if (channel.isActive() && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe socket) {
            socket.forceFlush();
        }
    }

    private static int bytesOf(Object message) {
        return message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
    }

    /** Bypasses TLS and WebSocket, which would first wait until the client has read their last frame. */
    @Override
    public void evict() {
        ChannelHandlerContext first = channel.pipeline().context(this);
        if (first != null) {
            first.close();
        }
    }
}
