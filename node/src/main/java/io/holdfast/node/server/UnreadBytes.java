package io.holdfast.node.server;

import io.holdfast.consensus.memory.MemoryShare;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the bytes that a gRPC connection has received for calls that do not ask for them yet. HTTP/2 cannot take back the window that
 * permits them, so the connection closes if there is no memory. Its client then repeats the calls. On the event loop.
 */
final class UnreadBytes extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadBytes.class);
    private static final int FREE_BYTES = 16 << 10;
    /** The rest of the share is for bytes that wait only for a moment. */
    private static final int LASTING_PERCENT = 75;

    private final MemoryShare share;
    private final Http2Connection connection;
    private final GrpcUploads uploads;
    private long counted;
    private long readSinceCount;
    private boolean isCheckDue;
    /** Whether it has had such bytes at each read since the last check. */
    private boolean isLasting;

    private UnreadBytes(MemoryShare share, Http2Connection connection, GrpcUploads uploads) {
        this.share = share;
        this.connection = connection;
        this.uploads = uploads;
    }

    /** Counts from the first call on. The handler is the first of the pipeline, so that its close does not wait for open calls. */
    static void limit(Http2Connection connection, GrpcUploads uploads, MemoryShare share) {
        connection.addListener(new Http2ConnectionAdapter() {
            private boolean isAdded;

            @Override
            public void onStreamActive(Http2Stream stream) {
                if (!isAdded) {
                    isAdded = true;
                    connection
                            .remote()
                            .flowController()
                            .channelHandlerContext()
                            .pipeline()
                            .addFirst(new UnreadBytes(share, connection, uploads));
                }
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        readSinceCount += ((ByteBuf) message).readableBytes();
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        if (readSinceCount > FREE_BYTES) {
            count(context, share.bytesMax());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        count(context, 0);
        context.fireChannelInactive();
    }

    private void count(ChannelHandlerContext context, long limit) {
        readSinceCount = 0;
        long bytes = context.channel().isActive() ? Math.max(0, unread() - FREE_BYTES) : 0;
        if (bytes != counted) {
            share.release(counted);
            share.take(bytes);
            counted = bytes;
        }
        if (bytes == 0) {
            isLasting = false;
        } else if (share.used() > limit) {
            LOG.info(
                    "closing the connection of {}: no memory for its waiting messages",
                    context.channel().remoteAddress());
            share.release(counted); // at once, or the others would close too
            counted = 0;
            context.close();
        } else if (!isCheckDue) {
            isCheckDue = true;
            isLasting = true;
            context.executor().schedule(() -> check(context), 1, TimeUnit.SECONDS);
        }
    }

    /** gRPC limits only the window of each call. It discards the bytes of calls that have ended. */
    private long unread() {
        long[] sum = {0};
        try {
            connection.forEachActiveStream(stream -> {
                if (stream.state().localSideOpen()) {
                    sum[0] += uploads.unreadBytes(stream);
                }
                return true;
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException("cannot list the calls of a connection", e);
        }
        return sum[0];
    }

    /** gRPC consumes the bytes without an event. */
    private void check(ChannelHandlerContext context) {
        isCheckDue = false;
        count(context, isLasting ? share.bytesMax() / 100 * LASTING_PERCENT : share.bytesMax());
    }
}
