package io.holdfast.chaos.memory;

import java.util.List;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.handler.codec.MessageToMessageCodec;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2Headers;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2DataFrame;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2MultiplexHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2StreamFrame;

/** Makes a stream of HTTP/2 a call of gRPC that sends and receives plain bytes. An empty buffer ends the request. */
final class GrpcCallCodec extends MessageToMessageCodec<Http2StreamFrame, ByteBuf> {
    private final Script script;

    private GrpcCallCodec(Script script) {
        this.script = script;
    }

    /** The connection answers pings while its call does not read, as in the clients of gRPC. It ends with the call. */
    static void open(Channel connection, Script script, ChannelHandler client) {
        connection
                .pipeline()
                .addLast(
                        Http2FrameCodecBuilder.forClient()
                                .gracefulShutdownTimeoutMillis(0)
                                .build(),
                        new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
        new Http2StreamChannelBootstrap(connection)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline().addLast(new GrpcCallCodec(script), client);
                        stream.closeFuture().addListener(closed -> connection.close());
                    }
                })
                .open();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority(script.address())
                .path("/" + script.method().getFullMethodName())
                .add("content-type", "application/grpc")
                .add("te", "trailers")));
        context.fireChannelActive();
    }

    @Override
    protected void encode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        boolean isLast = !bytes.isReadable() && script.method().getType().clientSendsOneMessage();
        out.add(new DefaultHttp2DataFrame(bytes.retain(), isLast));
    }

    @Override
    protected void decode(ChannelHandlerContext context, Http2StreamFrame frame, List<Object> out) {
        if (frame instanceof Http2DataFrame data) {
            out.add(data.content().retain());
        }
    }
}
