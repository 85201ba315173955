package io.holdfast.node.gateway;

import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UploadBuffer;
import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.TooLongFrameException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits what a client sends into requests, and decides when the socket is read. A request is read once the connection wants another one, as
 * far as there is memory for uploads. When it is complete, it waits for the memory of requests. A client that has not proved who it is may
 * only send small requests. On the event loop.
 */
final class IncomingFrames extends ChannelInboundHandlerAdapter {
    /** The size of a request must be known after so many bytes, which use no memory of requests. */
    private static final int HEAD_BYTES_MAX = 64 << 10;

    private static final int UNKNOWN_BYTES_MAX = 64 << 10;

    private final ClientSocket socket;
    private final Channel channel;
    private final Upload upload;
    private final Receiver receiver;
    /** What the socket has delivered, and no request has taken yet. */
    private final Deque<ByteBuf> received = new ArrayDeque<>();

    private int receivedBytes;
    /** Not yet reported to the upload. */
    private boolean hasProgress;
    /** Of the request that arrives; 0 if not known yet. */
    private int length;

    private @Nullable CompletableFuture<RequestMemory.Request> reserved;
    private @Nullable UploadBuffer bytes;
    /** The free part of {@link #bytes}, while the socket is read into it. */
    private @Nullable ByteBuf rest;

    private boolean hasEnded;

    /** Gets the requests. */
    interface Receiver {
        /** See {@link GatewayConnection.Protocol#frameBytes}. */
        int frameBytes(ByteBuf head);

        /** Whether the client has proved who it is, as far as the cluster requires it. */
        boolean isKnown();

        /** Asks for the memory of a complete request. */
        CompletableFuture<RequestMemory.Request> reserve(int requestBytes);

        /** Whether {@link #reserve} would succeed at once for a request that is waiting. */
        default boolean isUrgent(int requestBytes) {
            return false;
        }

        /** Whether to read another request. The receiver calls {@link IncomingFrames#resume} when the answer may have changed. */
        boolean wantsMore();

        /** Whether even the bytes that have arrived must wait. It implies that the receiver wants no more. */
        default boolean isPaused() {
            return false;
        }

        /** Whether it wants no more because the client does not read. Its uploads then count as stalled. */
        default boolean waitsForClient() {
            return false;
        }

        /** Takes a request. The receiver releases the bytes, and ends the memory. */
        void receive(ByteBuf request, RequestMemory.Request memory);
    }

    IncomingFrames(ClientSocket socket, Receiver receiver) {
        this.socket = socket;
        this.channel = socket.channel();
        this.receiver = receiver;
        this.upload = socket.openUpload(this::resume);
    }

    /** For all incomplete requests of the connection. */
    Upload upload() {
        return upload;
    }

    /** Whether a request has begun that the receiver has not got yet. */
    boolean isInRequest() {
        return length > 0;
    }

    /** Whether a complete request waits for memory. */
    boolean isWaiting() {
        return reserved != null;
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
                        : bytes.rest();
                return rest == null ? allocator.ioBuffer(Math.min(guess(), socket.readBytesMax())) : rest;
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
        hasProgress |= more.isReadable();
        if (more == rest && bytes != null) {
            bytes.advance(more.readableBytes());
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
            while (!hasEnded && readLength() && collect() && reserve()) {
                pass();
            }
            channel.config().setAutoRead(!hasEnded && mayRead());
        } catch (RuntimeException | OutOfMemoryError e) { // direct memory has a limit of its own
            fail(e);
        }
    }

    private boolean mayRead() {
        if (reserved != null || (bytes == null && !receiver.wantsMore())) {
            upload.pause(reserved == null && receiver.waitsForClient());
            return false;
        }
        boolean mayRead = upload.mayRead(hasProgress);
        hasProgress = false;
        return mayRead;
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

    /**
     * Returns whether the request is complete. One that has arrived does not wait for the receiver: a producer that wants no answers may close
     * its connection right after it.
     */
    private boolean collect() {
        if (bytes == null) {
            if (receivedBytes >= length || !receiver.wantsMore()) {
                return receivedBytes >= length;
            }
            bytes = upload.begin(channel.alloc(), length);
            if (upload.mayAllocateAhead(length)) {
                bytes.allocateAll();
            }
        }
        move(length - bytes.size(), bytes::add);
        return bytes.size() == length;
    }

    private boolean reserve() {
        if (reserved == null || (receiver.isUrgent(length) && reserved.cancel(false))) {
            reserved = bytes == null ? receiver.reserve(length) : bytes.loadAfter(receiver.reserve(length));
            if (!reserved.isDone()) {
                reserved.thenRunAsync(this::resume, channel.eventLoop());
            }
        }
        return reserved.isDone();
    }

    private void pass() {
        ByteBuf request = bytes == null ? channel.alloc().directBuffer(length, length) : bytes.toBuffer();
        move(request.writableBytes(), request::writeBytes);
        RequestMemory.Request held = Objects.requireNonNull(reserved).join();
        forgetRequest();
        receiver.receive(request, held);
    }

    /** Lets the target read the received bytes, up to a number. */
    private void move(int bytesMax, ObjIntConsumer<ByteBuf> target) {
        for (int left = Math.min(bytesMax, receivedBytes); left > 0; ) {
            ByteBuf from = next();
            int count = Math.min(from.readableBytes(), left);
            target.accept(from, count);
            receivedBytes -= count;
            left -= count;
        }
        if (receivedBytes == 0) {
            releaseReceived();
        }
    }

    /** The first buffer that has bytes left. There must be one. */
    private ByteBuf next() {
        while (!received.element().isReadable()) {
            received.remove().release();
        }
        return received.element();
    }

    private void forgetRequest() {
        if (bytes != null) {
            bytes.release();
        }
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
        if (reserved != null) {
            RequestMemory.giveUp(reserved);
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
