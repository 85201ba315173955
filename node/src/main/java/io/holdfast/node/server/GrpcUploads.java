package io.holdfast.node.server;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.request.UploadMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/** Passes the data of a gRPC connection through the {@link CallUpload} of each call, and stops reading while one spills. On the event loop. */
final class GrpcUploads extends Http2FrameListenerDecorator {
    /** gRPC creates the tracers of a call while it reads the call's headers. */
    private static final ThreadLocal<Opening> OPENING = new ThreadLocal<>();

    private final GrpcHttp2ConnectionHandler grpc;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;
    private final Set<CallUpload> waiting = new HashSet<>();

    private record Opening(GrpcUploads uploads, Http2Stream stream) {}

    GrpcUploads(GrpcHttp2ConnectionHandler grpc) {
        super(grpc.decoder().frameListener());
        this.grpc = grpc;
        this.connection = grpc.connection();
        this.key = connection.newKey();
        grpc.decoder().frameListener(this);
        connection.addListener(new Streams());
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        if (stream.getProperty(key) != null) {
            throw Http2Exception.streamError(streamId, Http2Error.PROTOCOL_ERROR, "a request of gRPC has no trailers");
        }
        OPENING.set(new Opening(this, stream));
        try {
            super.onHeadersRead(context, streamId, headers, dependency, weight, isExclusive, padding, isLast);
        } finally {
            OPENING.remove();
        }
    }

    /** While gRPC creates the tracers of a call. */
    static CallUpload open(CallMemory call, UploadMemory memory) {
        Opening opening = Objects.requireNonNull(OPENING.get());
        CallUpload upload = new CallUpload(opening.uploads, opening.stream, call, memory);
        opening.stream.setProperty(opening.uploads.key, upload);
        return upload;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        CallUpload upload = connection.stream(streamId).getProperty(key);
        if (upload == null) {
            return super.onDataRead(context, streamId, data, padding, isLast);
        }
        // Shows gRPC that the client is alive. The answer to a ping could wait too long behind a slow upload.
        super.onDataRead(context, Http2CodecUtil.CONNECTION_STREAM_ID, Unpooled.EMPTY_BUFFER, 0, false);
        upload.receive(data, isLast);
        return padding;
    }

    /** What a call has received, apart from its upload and from what gRPC has read. */
    int unreadBytes(Http2Stream stream) {
        CallUpload upload = stream.getProperty(key);
        int bytes = connection.local().flowController().unconsumedBytes(stream);
        return upload == null ? bytes : upload.uncountedOf(bytes);
    }

    /** gRPC retains the data. */
    void pass(Http2Stream stream, ByteBuf data, boolean isLast) throws Http2Exception {
        super.onDataRead(context(), stream.id(), data, 0, isLast);
    }

    /** Bytes use the window until gRPC has read them, so an upload needs a window that is larger by its size. */
    void changeWindow(Http2Stream stream, int bytes) throws Http2Exception {
        connection.local().flowController().incrementWindowSize(stream, bytes);
    }

    /** The windows of all calls together exceed the memory, so only the socket can slow a client down. */
    void setReading(CallUpload upload, boolean mayRead) {
        if (mayRead ? waiting.remove(upload) : waiting.add(upload)) {
            if (context().pipeline().get(OnlyAutoRead.class) == null) {
                context().pipeline().addFirst(new OnlyAutoRead());
            }
            context().channel().config().setAutoRead(waiting.isEmpty());
        }
    }

    ByteBufAllocator allocator() {
        return context().alloc();
    }

    /** Any thread. */
    void execute(Runnable task) {
        ThreadPools.tryExecute(context().executor(), () -> {
            task.run();
            context().flush(); // updates of windows
        });
    }

    void fail(Throwable cause) {
        grpc.onError(context(), false, cause);
    }

    private ChannelHandlerContext context() {
        return connection.remote().flowController().channelHandlerContext();
    }

    private final class Streams extends Http2ConnectionAdapter {
        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (!stream.state().localSideOpen()) {
                onStreamClosed(stream);
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            CallUpload upload = stream.getProperty(key);
            if (upload != null) {
                upload.end();
            }
        }
    }

    /** Netty's handler of HTTP/2 asks for the next read itself if the channel does not. */
    private static final class OnlyAutoRead extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext context) {
            if (context.channel().config().isAutoRead()) {
                context.read();
            }
        }
    }
}
