package io.holdfast.node.gateway;

import com.google.common.primitives.Bytes;
import io.holdfast.node.live.Backlog;
import io.holdfast.node.live.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a {@link CommandConnection} sends, in order. Threads copy their frames into its buffers. The event loop writes all of them at once,
 * after the reads that it is busy with. Messages count for the connection's {@link Backlog}, and are dropped if that is full. Answers to
 * commands are never dropped: the connection stops reading instead. Deliveries from queues are never dropped either: their queues wait for
 * {@link #whenRoom}, and the connection still reads acknowledgements.
 *
 * <p>Any thread, unless a method says otherwise. A caller can hold this object's lock to decide and add in one step.
 */
public final class OutgoingBytes {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingBytes.class);
    private static final int CHUNK_BYTES_MIN = 256;
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final int ANSWER_BYTES_MAX = 256 << 10;
    private static final int DELIVERY_BYTES_MAX = 256 << 10;
    /** A smaller frame is joined first, because each write to a buffer costs more than copying it. */
    private static final int JOINED_BYTES_MAX = 512;

    private static final byte[] NOTHING = {};
    private static final ThreadLocal<byte[]> JOINED = ThreadLocal.withInitial(() -> new byte[JOINED_BYTES_MAX]);

    private final Channel channel;
    private final @Nullable WebSocketFrames webSocket;
    private final Backlog backlog;
    private final Runnable onFewAnswers;
    private final Runnable send = this::send;
    private final AtomicLong answerBytes = new AtomicLong();

    // Guarded by this object.
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private int nextChunkBytes = CHUNK_BYTES_MIN;
    /** The event loop will send, at the latest when the client reads again. */
    private boolean isDue;

    private boolean hasEnded;
    private long deliveryBytes;
    private @Nullable CompletableFuture<Void> roomForDeliveries;

    private static final class Chunk {
        final ByteBuf bytes;
        int answerBytes;
        int deliveryBytes;

        Chunk(ByteBuf bytes) {
            this.bytes = bytes;
        }
    }

    /**
     * @param webSocket makes one message of the bytes of each call; null on a plain socket
     * @param onFewAnswers runs when {@link #hasManyAnswers} becomes false
     */
    OutgoingBytes(Channel channel, @Nullable WebSocketFrames webSocket, Backlog backlog, Runnable onFewAnswers) {
        this.channel = channel;
        this.webSocket = webSocket;
        this.backlog = backlog;
        this.onFewAnswers = onFewAnswers;
    }

    public Backlog backlog() {
        return backlog;
    }

    /** Whether so many answers wait for the client that the connection reads no further commands. */
    public boolean hasManyAnswers() {
        return answerBytes.get() > ANSWER_BYTES_MAX;
    }

    /** Whether the connection closes, and takes no further frames. */
    public synchronized boolean hasEnded() {
        return hasEnded;
    }

    public synchronized void answer(byte[] bytes) {
        byte[] frame = webSocket == null ? bytes : webSocket.message(bytes, bytes.length);
        Chunk chunk = room(frame.length);
        if (chunk != null) {
            chunk.bytes.writeBytes(frame);
            chunk.answerBytes += frame.length;
            answerBytes.addAndGet(frame.length);
        }
    }

    /** Adds the first {@code count} bytes, which deliver messages of a queue. */
    public synchronized void delivery(byte[] bytes, int count) {
        byte[] frames = webSocket == null ? bytes : webSocket.message(bytes, count);
        int length = webSocket == null ? count : frames.length;
        Chunk chunk = room(length);
        if (chunk != null) {
            chunk.bytes.writeBytes(frames, 0, length);
            chunk.deliveryBytes += length;
            deliveryBytes += length;
        }
    }

    /** Completes when few deliveries wait for the client, or the connection has closed. */
    public synchronized CompletableFuture<Void> whenRoom() {
        if (hasEnded || deliveryBytes <= DELIVERY_BYTES_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        if (roomForDeliveries == null) {
            roomForDeliveries = new CompletableFuture<>();
        }
        return roomForDeliveries;
    }

    private void releaseDeliveries(int bytes) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            deliveryBytes -= bytes;
            waiting = roomForDeliveries;
            if (waiting == null || (deliveryBytes > DELIVERY_BYTES_MAX && !hasEnded)) {
                return;
            }
            roomForDeliveries = null;
        }
        waiting.complete(null);
    }

    /**
     * Adds the frame of a message, whose middle differs from subscriber to subscriber.
     *
     * @return false if the message is dropped
     */
    public synchronized boolean message(byte[] head, byte[] middle, byte[] tail) {
        if (webSocket == null) {
            return offer(head, middle, tail);
        }
        byte[] whole = Bytes.concat(head, middle, tail);
        return offer(webSocket.message(whole, whole.length), NOTHING, NOTHING);
    }

    private boolean offer(byte[] head, byte[] middle, byte[] tail) {
        int size = head.length + middle.length + tail.length;
        Chunk chunk = !hasEnded && backlog.offer(size) ? room(size) : null;
        if (chunk == null) {
            return false;
        }
        if (size > JOINED_BYTES_MAX) {
            chunk.bytes.writeBytes(head).writeBytes(middle).writeBytes(tail);
            return true;
        }
        byte[] joined = JOINED.get();
        System.arraycopy(head, 0, joined, 0, head.length);
        System.arraycopy(middle, 0, joined, head.length, middle.length);
        System.arraycopy(tail, 0, joined, head.length + middle.length, tail.length);
        chunk.bytes.writeBytes(joined, 0, size);
        return true;
    }

    /** Null if nothing more is sent. */
    private @Nullable Chunk room(int size) {
        if (hasEnded) {
            return null;
        }
        Chunk last = chunks.peekLast();
        if (last == null || last.bytes.writableBytes() < size) {
            try {
                last = new Chunk(channel.alloc().ioBuffer(Math.max(size, nextChunkBytes)));
            } catch (
                    OutOfMemoryError
                            e) { // direct memory has a limit of its own, and the caller is another client's thread
                hasEnded = true;
                onLoop(() -> channel.pipeline().fireExceptionCaught(e));
                return null;
            }
            chunks.add(last);
            // A frame is not divided, so a buffer has room for several frames, or for exactly one.
            nextChunkBytes =
                    size > CHUNK_BYTES_MAX / 4 ? CHUNK_BYTES_MIN : Math.min(CHUNK_BYTES_MAX, 4 * nextChunkBytes);
        }
        if (!isDue) {
            isDue = true;
            EventLoops.afterReads(channel.eventLoop(), this::sendLater);
        }
        return last;
    }

    void sendLater() {
        onLoop(send);
    }

    void onLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the port has closed, and its connections with it", e);
        }
    }

    /** While the client does not read, frames stay here, where they fill their buffers. On the event loop. */
    public void send() {
        Chunk chunk;
        while (channel.isWritable() && (chunk = take()) != null) {
            write(chunk);
        }
        channel.flush();
    }

    private synchronized @Nullable Chunk take() {
        Chunk chunk = chunks.poll();
        if (chunk == null) {
            isDue = false;
        } else if (chunks.isEmpty()) {
            nextChunkBytes = Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, 2 * chunk.bytes.readableBytes()));
        }
        return chunk;
    }

    private void write(Chunk chunk) {
        int answers = chunk.answerBytes;
        int deliveries = chunk.deliveryBytes;
        int messages = chunk.bytes.readableBytes() - answers - deliveries;
        channel.write(chunk.bytes).addListener(written -> {
            backlog.release(messages);
            if (deliveries > 0) {
                releaseDeliveries(deliveries);
            }
            long before = answers == 0 ? 0 : answerBytes.getAndAdd(-answers);
            if (before > ANSWER_BYTES_MAX && before - answers <= ANSWER_BYTES_MAX) {
                onFewAnswers.run();
            }
        });
    }

    /** Sends what has been added, and takes no more. On the event loop. */
    ChannelFuture finish() {
        synchronized (this) {
            hasEnded = true;
        }
        for (Chunk chunk = take(); chunk != null; chunk = take()) {
            write(chunk);
        }
        return channel.writeAndFlush(webSocket == null ? Unpooled.EMPTY_BUFFER : webSocket.lastFrame());
    }

    /** The connection has closed. */
    void discard() {
        synchronized (this) {
            hasEnded = true;
            chunks.forEach(chunk -> chunk.bytes.release());
            chunks.clear();
            backlog.close();
        }
        releaseDeliveries(0);
    }
}
