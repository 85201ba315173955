package io.holdfast.node.gateway.kafka;

import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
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
final class KafkaFrames extends ChannelInboundHandlerAdapter {
    /** As Kafka's default. Clients cannot ask for this limit, and several fill their requests up to it. */
    static final int BYTES_MAX = 100 << 20;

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
    private @Nullable Future<?> timeout;
    private boolean hasEnded;

    /** Gets the requests. */
    interface Receiver {
        /** Whether the client has proved who it is, as far as the cluster requires it. */
        boolean isKnown();

        /** Whose memory the next request uses. */
        Principal sender();

        /** Whether to read another request. The receiver calls {@link KafkaFrames#resume} when the answer may have changed. */
        boolean wantsMore();

        /** Takes a request without its length. The receiver releases the bytes, and ends the memory. */
        void receive(ByteBuf request, RequestMemory.Request memory);
    }

    KafkaFrames(Channel channel, ArrivalMemory memory, Receiver receiver) {
        this.channel = channel;
        this.memory = memory;
        this.receiver = receiver;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf more = (ByteBuf) message;
        if (hasEnded) {
            more.release();
            return;
        }
        received.add(more);
        receivedBytes += more.readableBytes();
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
        if (length > 0 || receivedBytes < Integer.BYTES) {
            return length > 0;
        }
        int claimed = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            claimed = claimed << Byte.SIZE | next().readUnsignedByte();
        }
        receivedBytes -= Integer.BYTES;
        if (claimed <= 0) {
            throw new CorruptedFrameException("a request of " + claimed + " bytes");
        }
        if (claimed > BYTES_MAX) {
            throw new TooLongFrameException("a request of " + claimed + " bytes, the limit is " + BYTES_MAX);
        }
        if (claimed > UNKNOWN_BYTES_MAX && !receiver.isKnown()) {
            throw new TooLongFrameException("a request of " + claimed + " bytes from a client without credentials");
        }
        length = claimed;
        return true;
    }

    /** A request that has arrived does not wait for the receiver: with acks=0, a producer may close its connection right after it. */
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
