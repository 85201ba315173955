package io.holdfast.node.gateway.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import java.util.function.LongConsumer;

/**
 * Counts the heap for the headers of a connection's requests, which can be many times their size. The connection keeps its highest count,
 * as the decoder keeps its buffer. It follows the decoder in the pipeline. On the event loop.
 */
final class HeaderMemory extends ChannelInboundHandlerAdapter {
    /** Every connection counts so much already. */
    private static final int FREE_BYTES = 2 << 10;

    private static final int TEXT_BYTES = 64;
    private static final int REQUEST_BYTES = 512;

    private final LongConsumer memory;
    private long bytes;
    private long takenBytes = FREE_BYTES;
    private boolean hasNewRequest;

    /** @param memory throws if the connection cannot have more; the request then fails */
    HeaderMemory(LongConsumer memory) {
        this.memory = memory;
    }

    HttpDecoderConfig counting(HttpDecoderConfig decoder) {
        return decoder.setHeadersFactory(counting(DefaultHttpHeadersFactory.headersFactory()))
                .setTrailersFactory(counting(DefaultHttpHeadersFactory.trailersFactory()));
    }

    private DefaultHttpHeadersFactory counting(DefaultHttpHeadersFactory usual) {
        return usual.withNameValidator(name -> usual.getNameValidator().validateName(count(name, TEXT_BYTES)))
                .withValueValidator(value -> usual.getValueValidator().validate(count(value, TEXT_BYTES)));
    }

    private CharSequence count(CharSequence text, int objectBytes) {
        bytes += objectBytes + 2L * text.length();
        if (bytes > takenBytes) {
            memory.accept(bytes - takenBytes);
            takenBytes = bytes;
        }
        return text;
    }

    /** One read can contain thousands of requests, which wait for the first. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request && request.decoderResult().isSuccess()) {
            hasNewRequest = true;
            count(request.uri(), REQUEST_BYTES);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (hasNewRequest) {
            hasNewRequest = false;
            bytes = 0;
        }
        context.fireChannelReadComplete();
    }
}
