package io.holdfast.node.gateway;

import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Splits what a client sends into requests, and decides when the socket is read. A request is read once the connection wants another one and
 * there is memory for all of it. It must then arrive in time, since others may wait for that memory. A client that has not proved who it is
 * may only send small requests. On the event loop.
 */
final class IncomingFrames extends ChannelInboundHandlerAdapter {
    /** The size of a request must be known after so many bytes, which use no memory of requests. */
    private static final int HEAD_BYTES_MAX = 64 << 10;

    private static final int UNKNOWN_BYTES_MAX = 64 << 10;
    private static final int ARRIVAL_SECONDS = 30;
    /** A request gets another second for each so many bytes. */
    private static final int ARRIVAL_BYTES_PER_SECOND = 512 << 10;

    private final Channel channel;
    private final ArrivalMemory memory;
    private final Receiver receiver;
    /** What the socket has delivered, and no request has taken yet. */
    private final Deque<ByteBuf> received = new ArrayDeque<>();

    private int receivedBytes;
    /** Of the request that arrives; 0 if not known yet. */
    private int length;

    private @Nullable CompletableFuture<RequestMemory.Request> reserved;
    private @Nullable ByteBuf bytes;
    /** The free part of {@link #bytes}, while the socket is read into it. */
    private @Nullable ByteBuf rest;

    private @Nullable Future<?> timeout;
    private boolean hasEnded;

    /** Gets the requests. */
    interface Receiver {
        /** See {@link GatewayConnection.Protocol#frameBytes}. */
        int frameBytes(ByteBuf head);

        /** Whether the client has proved who it is, as far as the cluster requires it. */
        boolean isKnown();

        /** Whose memory the next request uses. */
        Principal sender();

        /** Whether to read another request. The receiver calls {@link IncomingFrames#resume} when the answer may have changed. */
        boolean wantsMore();

        /** Whether even the bytes that have arrived must wait. It implies that the receiver wants no more. */
        default boolean isPaused() {
            return false;
        }

        /** Takes a request. The receiver releases the bytes, and ends the memory. */
        void receive(ByteBuf request, RequestMemory.Request memory);
    }

    IncomingFrames(Channel channel, ArrivalMemory memory, Receiver receiver) {
        this.channel = channel;
        this.memory = memory;
        this.receiver = receiver;
    }

    /** Lets the socket read the rest of a request into the request's buffer, unless TLS must decrypt it first. */
    @Override
    @SuppressWarnings("deprecation") // an allocator must return the deprecated type
    public void handlerAdded(ChannelHandlerContext context) {
        RecvByteBufAllocator usual = channel.config().getRecvByteBufAllocator();
        channel.config().setRecvByteBufAllocator(() -> new RecvByteBufAllocator.DelegatingHandle(usual.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                rest = bytes == null || channel.pipeline().get(ByteToMessageDecoder.class) != null
                        ? null
                        : bytes.retainedSlice(bytes.writerIndex(), bytes.writableBytes())
                                .clear();
                return rest == null ? super.allocate(allocator) : rest;
            }
        });
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same buffer, not the same content
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf more = (ByteBuf) message;
        if (hasEnded) {
            more.release();
            return;
        }
        if (more == rest && bytes != null) {
            bytes.writerIndex(bytes.writerIndex() + more.readableBytes());
            rest = null;
            more.release();
        } else {
            received.add(more);
            receivedBytes += more.readableBytes();
        }
        resume();
    }

    /** Passes on the requests that are complete, and reads the socket if it can go on. */
    void resume() {
        try {
            while (!hasEnded && readLength() && reserve() && fill()) {
                // the next request
            }
            channel.config().setAutoRead(!hasEnded && (bytes != null || (length == 0 && receiver.wantsMore())));
        } catch (RuntimeException | OutOfMemoryError e) { // direct memory has a limit of its own
            fail(e);
        }
    }

    private boolean readLength() {
        while (length == 0 && receivedBytes > 0 && !receiver.isPaused()) {
            ByteBuf head = next();
            int before = head.readableBytes();
            length = checked(receiver.frameBytes(head));
            receivedBytes -= before - head.readableBytes();
            if (length == 0 && head.readableBytes() == before && (receiver.isPaused() || !joinHead())) {
                break;
            }
        }
        if (receivedBytes == 0) {
            releaseReceived();
        }
        return length > 0;
    }

    /** Joins the first two buffers. Returns false if there is only one. */
    private boolean joinHead() {
        if (received.element().readableBytes() >= HEAD_BYTES_MAX) {
            throw new TooLongFrameException("a request whose size is not known after " + HEAD_BYTES_MAX + " bytes");
        }
        if (received.size() == 1) {
            return false;
        }
        // Without its handled bytes, or it would grow for as long as every read ends inside a request.
        ByteBuf first = received.remove().discardReadBytes();
        received.addFirst(ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), first, received.remove()));
        return true;
    }

    private int checked(int claimed) {
        if (claimed > UNKNOWN_BYTES_MAX && !receiver.isKnown()) {
            throw new TooLongFrameException("a request of " + claimed + " bytes from a client without credentials");
        }
        return claimed;
    }

    /** A request that has arrived does not wait for the receiver: a producer that wants no answers may close its connection right after it. */
    private boolean reserve() {
        if (reserved == null && (receivedBytes >= length || receiver.wantsMore())) {
            reserved = memory.reserve(receiver.sender(), length);
            if (!reserved.isDone()) {
                reserved.thenRunAsync(this::resume, channel.eventLoop());
            }
        }
        return reserved != null && reserved.isDone();
    }

    /** Returns whether the request is complete. */
    private boolean fill() {
        ByteBuf request = bytes == null ? channel.alloc().directBuffer(length, length) : bytes;
        bytes = request;
        while (request.isWritable() && receivedBytes > 0) {
            ByteBuf from = next();
            int count = Math.min(from.readableBytes(), request.writableBytes());
            request.writeBytes(from, count);
            receivedBytes -= count;
        }
        if (receivedBytes == 0) {
            releaseReceived();
        }
        if (request.isWritable()) {
            limitArrival();
            return false;
        }
        RequestMemory.Request held = Objects.requireNonNull(reserved).join();
        forgetRequest();
        receiver.receive(request, held);
        return true;
    }

    /** The first buffer that has bytes left. There must be one. */
    private ByteBuf next() {
        while (!received.element().isReadable()) {
            received.remove().release();
        }
        return received.element();
    }

    private void limitArrival() {
        if (timeout == null) {
            int seconds = ARRIVAL_SECONDS + length / ARRIVAL_BYTES_PER_SECOND;
            String late = "a request of " + length + " bytes did not arrive within " + seconds + " s";
            timeout = channel.eventLoop()
                    .schedule(() -> fail(new SocketTimeoutException(late)), seconds, TimeUnit.SECONDS);
        }
    }

    private void forgetRequest() {
        if (timeout != null) {
            timeout.cancel(false);
        }
        timeout = null;
        reserved = null;
        bytes = null;
        length = 0;
    }

    private void releaseReceived() {
        received.forEach(ByteBuf::release);
        received.clear();
        receivedBytes = 0;
    }

    private void fail(Throwable cause) {
        end();
        channel.pipeline().fireExceptionCaught(cause);
    }

    private void end() {
        hasEnded = true;
        if (reserved != null && !reserved.cancel(false)) {
            reserved.join().end();
        }
        if (bytes != null) {
            bytes.release();
        }
        forgetRequest();
        releaseReceived();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
        context.fireChannelInactive();
    }
}
