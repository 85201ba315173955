package io.holdfast.node.server;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayList;
import java.util.List;

/** Waits for the first bytes of a client on a gRPC port, which decide who handles the connection. On its event loop. */
abstract class ProtocolDetector extends ByteToMessageDecoder {
    /** Events that gRPC sends to a handler which is not in the pipeline yet. */
    private final List<Object> events = new ArrayList<>();

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        events.add(event);
    }

    void continueWith(ChannelHandlerContext context, ChannelHandler next) {
        context.pipeline().addAfter(context.name(), null, next);
        events.forEach(context::fireUserEventTriggered);
        context.pipeline().remove(this); // forwards the received bytes
    }
}
