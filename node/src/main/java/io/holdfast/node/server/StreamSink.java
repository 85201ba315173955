package io.holdfast.node.server;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.holdfast.node.response.Reservation;
import io.holdfast.node.response.ResponseSink;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.RejectedExecutionException;

/**
 * The HTTP/2 stream of a call. gRPC does not say when a response has left or whether its client reads, and cannot end a call whose responses
 * still wait, so this class asks Netty. Any thread.
 */
final class StreamSink implements ResponseSink {
    private final GrpcHttp2ConnectionHandler connection;
    private final Http2Stream stream;
    private final Http2RemoteFlowController flow;
    private final ChannelHandlerContext context;
    private volatile long sentBytes;
    private volatile Http2Error eviction = Http2Error.ENHANCE_YOUR_CALM;

    /** All that the client has permitted so far. On the event loop. */
    private long windowBytes;

    /** On the event loop. */
    StreamSink(GrpcHttp2ConnectionHandler connection, Http2Stream stream) {
        this.connection = connection;
        this.stream = stream;
        this.flow = connection.connection().remote().flowController();
        this.context = flow.channelHandlerContext();
        this.windowBytes = flow.initialWindowSize();
    }

    /** Makes the client see an eviction as UNAVAILABLE, which its library may retry, instead of RESOURCE_EXHAUSTED. */
    void allowRepetition() {
        eviction = Http2Error.REFUSED_STREAM;
    }

    /** On the event loop. */
    void windowOpened(int bytes) {
        windowBytes += bytes;
    }

    /** Closes the reservation when all that was sent so far has left the stream, or the stream has ended. */
    void hold(Reservation memory) {
        try {
            context.executor()
                    .execute(
                            () -> { // after the task in which gRPC writes
                                memory.sending(this);
                                if (flow.hasFlowControlled(stream)) {
                                    flow.addFlowControlled(stream, new Marker(memory));
                                } else {
                                    memory.close();
                                }
                            });
        } catch (RejectedExecutionException portClosed) {
            memory.close();
        }
    }

    /** As of the call before. */
    @Override
    public long sentBytes() {
        context.executor().execute(() -> {
            SocketSink.writeWhatFits(context.channel());
            sentBytes = windowBytes - flow.windowSize(stream);
        });
        return sentBytes;
    }

    @Override
    public void evict() {
        context.executor().execute(() -> {
            if (stream.state() == Http2Stream.State.CLOSED) {
                return;
            }
            try {
                // For gRPC, the client has cancelled the call.
                connection.decoder().frameListener().onRstStreamRead(context, stream.id(), Http2Error.CANCEL.code());
                connection.resetStream(context, stream.id(), eviction.code(), context.newPromise());
                stream.close(); // the reset can wait in a full socket
                context.flush();
            } catch (Http2Exception e) {
                context.close();
            }
        });
    }

    /** Has no bytes, and waits behind a response. */
    private record Marker(Reservation memory) implements Http2RemoteFlowController.FlowControlled {
        @Override
        public int size() {
            return 0;
        }

        @Override
        public void write(ChannelHandlerContext context, int allowedBytes) {}

        @Override
        public void writeComplete() {
            memory.close();
        }

        @Override
        public void error(ChannelHandlerContext context, Throwable cause) {
            memory.close();
        }

        @Override
        public boolean merge(ChannelHandlerContext context, Http2RemoteFlowController.FlowControlled next) {
            return false;
        }
    }
}
