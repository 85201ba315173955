package io.holdfast.node.server;

import com.google.common.primitives.Ints;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.holdfast.node.connection.ClientConnection;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;

/** Notes in a client's connection how many bytes of headers the client takes. Netty's servers ignore that setting. On the event loop. */
final class HeaderLimit extends Http2FrameListenerDecorator {
    private HeaderLimit(GrpcHttp2ConnectionHandler grpc) {
        super(grpc.decoder().frameListener());
    }

    static void watch(GrpcHttp2ConnectionHandler grpc) {
        grpc.decoder().frameListener(new HeaderLimit(grpc));
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        Long bytes = settings.maxHeaderListSize();
        if (bytes != null) {
            ClientConnection.of(context.channel()).setHeaderBytesMax(Ints.saturatedCast(bytes));
        }
        super.onSettingsRead(context, settings);
    }
}
