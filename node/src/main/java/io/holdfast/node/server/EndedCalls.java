package io.holdfast.node.server;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.holdfast.consensus.memory.MemoryShare;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client send the rest of a request that the node has refused while it arrived. gRPC discards these bytes, but does not open the
 * window of the stream for them. Its Java client would then keep the stream and the unsent bytes until the connection ends.
 */
final class EndedCalls implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator negotiator;
    private final int requestBytesMax;
    private final @Nullable MemoryShare windows;

    /** @param windows for {@link UnreadBytes}; null if the port does not limit the memory of requests */
    EndedCalls(
            InternalProtocolNegotiator.ProtocolNegotiator negotiator,
            int requestBytesMax,
            @Nullable MemoryShare windows) {
        this.windows = windows;
        this.negotiator = negotiator;
        this.requestBytesMax = requestBytesMax;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        Http2Connection connection = grpc.connection();
        if (windows != null) {
            UnreadBytes.limit(connection, new GrpcUploads(grpc), windows);
        }
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                    try {
                        connection.local().flowController().incrementWindowSize(stream, requestBytesMax);
                    } catch (Http2Exception e) {
                        throw new IllegalStateException("cannot widen the window of an ended call", e);
                    }
                }
            }
        });
        StreamSinks.watch(grpc);
        HeaderLimit.watch(grpc);
        return negotiator.newHandler(grpc);
    }

    @Override
    public AsciiString scheme() {
        return negotiator.scheme();
    }

    @Override
    public void close() {
        negotiator.close();
    }
}
