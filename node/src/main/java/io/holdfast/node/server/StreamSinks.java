package io.holdfast.node.server;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;

/** Gives each call of a port its {@link StreamSink}. */
final class StreamSinks extends ServerStreamTracer.Factory {
    private static final Context.Key<StreamSink> OF_CALL = Context.key("sink");

    /** gRPC creates the tracers of a call on the event loop, right after Netty has opened its stream. */
    private static final ThreadLocal<StreamSink> OPENED = new ThreadLocal<>();

    /** While gRPC starts a call. */
    static StreamSink ofCurrentCall() {
        return Objects.requireNonNull(OF_CALL.get());
    }

    static void watch(GrpcHttp2ConnectionHandler grpc) {
        Http2Connection connection = grpc.connection();
        Http2Connection.PropertyKey key = connection.newKey();
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamActive(Http2Stream stream) {
                StreamSink sink = new StreamSink(grpc, stream);
                stream.setProperty(key, sink);
                OPENED.set(sink);
            }
        });
        grpc.decoder()
                .frameListener(new Http2FrameListenerDecorator(grpc.decoder().frameListener()) {
                    @Override
                    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int bytes)
                            throws Http2Exception {
                        Http2Stream stream = connection.stream(streamId);
                        StreamSink sink = stream == null ? null : stream.getProperty(key);
                        if (sink != null) {
                            sink.windowOpened(bytes);
                        }
                        super.onWindowUpdateRead(context, streamId, bytes);
                    }
                });
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        StreamSink sink = OPENED.get();
        OPENED.remove();
        return new ServerStreamTracer() {
            @Override
            public Context filterContext(Context context) {
                return context.withValue(OF_CALL, sink);
            }
        };
    }
}
