package io.holdfast.node.gateway.http;

import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;

/** An answer of server-sent events. Any thread may send; events that one thread sends arrive in their order. */
final class EventStream {
    private final Channel channel;
    private final CompletableFuture<Void> closed;
    private final ObjLongConsumer<ChannelFuture> memory;
    private volatile Runnable onReady = () -> {};

    /**
     * @param closed completes when the client has closed the connection
     * @param memory counts the bytes of a write until it has ended
     */
    EventStream(Channel channel, CompletableFuture<Void> closed, ObjLongConsumer<ChannelFuture> memory) {
        this.memory = memory;
        this.channel = channel;
        this.closed = closed;
    }

    /** Whether the client reads fast enough to get more. What is sent nevertheless occupies memory. */
    boolean isReady() {
        return channel.isWritable();
    }

    /** Sets what to do when the client can get more again. It runs on the event loop and must not block. */
    void whenReady(Runnable action) {
        onReady = action;
    }

    void ready() {
        onReady.run();
    }

    CompletableFuture<Void> closed() {
        return closed;
    }

    /** @param events one or more, each with the empty line at its end */
    void send(String events) {
        send(ByteString.copyFromUtf8(events));
    }

    void send(ByteString events) {
        memory.accept(channel.writeAndFlush(new DefaultHttpContent(Answer.buffer(events))), events.size());
    }

    /** Ends the answer and closes the connection. */
    void end() {
        channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
    }
}
