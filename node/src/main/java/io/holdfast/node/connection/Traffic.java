package io.holdfast.node.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/** What has passed one connection, or all of one protocol. Any thread may add and read; one thread at a time samples. */
record Traffic(SampledCount receivedBytes, SampledCount sentBytes, SampledCount published, SampledCount delivered) {
    Traffic() {
        this(new SampledCount(), new SampledCount(), new SampledCount(), new SampledCount());
    }

    /** Measures the rates, and adds the increases to a sum. */
    void sampleInto(Traffic sum, double seconds) {
        sum.receivedBytes.add(receivedBytes.sample(seconds));
        sum.sentBytes.add(sentBytes.sample(seconds));
        sum.published.add(published.sample(seconds));
        sum.delivered.add(delivered.sample(seconds));
    }

    /** Counts the bytes of a channel, at the start of its pipeline. */
    ChannelHandler byteCounter() {
        return new ChannelDuplexHandler() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (message instanceof ByteBuf bytes) {
                    receivedBytes.add(bytes.readableBytes());
                }
                context.fireChannelRead(message);
            }

            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                if (message instanceof ByteBuf bytes) {
                    sentBytes.add(bytes.readableBytes());
                }
                context.write(message, promise);
            }
        };
    }
}
