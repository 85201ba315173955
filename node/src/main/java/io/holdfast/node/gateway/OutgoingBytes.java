package io.holdfast.node.gateway;

import static com.google.protobuf.UnsafeByteOperations.unsafeWrap;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.subject.live.EventLoops;
import io.holdfast.node.subject.live.FanoutMemory;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ordered output buffer of a {@link CommandConnection}. Threads copy their frames into its buffers. The event loop writes all of them at
 * once, after the reads that it is busy with. Messages count for the connection's {@link SubscriberBacklog}, and are dropped if that is full.
 * Answers to commands are never dropped: the connection stops reading instead. Deliveries from queues are never dropped either: their queues
 * wait for {@link #whenRoom}, and the connection still reads acknowledgements.
 *
 * <p>A large body is not copied when it is added, so all its receivers share it. The event loop copies it piece by piece, as the socket takes
 * it.
 *
 * <p>Any thread, unless a method says otherwise. A caller can hold this object's lock to decide and add in one step.
 */
public final class OutgoingBytes {
    /** A smaller body is always copied, so a gateway can just as well encode it into its frame. */
    public static final int SHARED_BYTES_MIN = FanoutMemory.SHARED_BYTES_MIN;

    private static final Logger LOG = LoggerFactory.getLogger(OutgoingBytes.class);
    private static final int CHUNK_BYTES_MIN = 256;
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    /** A body up to this size is copied while there is much room, which is faster. */
    private static final int COPIED_BYTES_MAX = 32 << 10;
    /** A smaller frame is joined first, because each write to a buffer costs more than copying it. */
    private static final int JOINED_BYTES_MAX = 512;

    private static final byte[] NOTHING = {};
    private static final ThreadLocal<byte[]> JOINED = ThreadLocal.withInitial(() -> new byte[JOINED_BYTES_MAX]);

    private final Channel channel;
    private final @Nullable WebSocketFrames webSocket;
    private final SubscriberBacklog backlog;
    private final SocketMemory.Account memory;
    private final Runnable onFewAnswers;
    private final Runnable send = this::send;
    private final WriteProgress progress = new WriteProgress();
    private volatile boolean hasManyAnswers;

    // Guarded by this object.
    private final Deque<OutgoingChunk> chunks = new ArrayDeque<>();
    private int nextChunkBytes = CHUNK_BYTES_MIN;
    /** The event loop will send, at the latest when the client reads again. */
    private boolean isDue;

    private boolean hasEnded;
    private int windowBytes;
    private long answerBytes;
    private long addedBytes;
    /** The registry gets their number with each write, because an atomic addition for each message costs too much. */
    private int uncountedMessages;

    private long deliveryBytes;
    private int deliveryBodies;
    private @Nullable CompletableFuture<Void> roomForDeliveries;

    // Only for the event loop.
    /** The chunk whose body is being written. */
    private @Nullable OutgoingChunk begun;
    /** Of the pieces of bodies that the socket has not taken yet. */
    private int pieceBytes;

    private @Nullable ChannelPromise finished;
    private boolean hasWrittenAll;

    /**
     * @param webSocket makes one message of the bytes of each call; null on a plain socket
     * @param onFewAnswers runs when {@link #hasManyAnswers} becomes false
     */
    OutgoingBytes(
            Channel channel,
            @Nullable WebSocketFrames webSocket,
            Function<Runnable, SubscriberBacklog> backlogs,
            SocketMemory sockets,
            Runnable onFewAnswers) {
        this.channel = channel;
        this.webSocket = webSocket;
        this.backlog = backlogs.apply(this::evict);
        this.memory = sockets.open(this::evict);
        this.windowBytes = memory.windowBytes();
        this.onFewAnswers = onFewAnswers;
    }

    public SubscriberBacklog backlog() {
        return backlog;
    }

    /** Whether so many answers wait for the client that the connection reads no further commands. */
    public boolean hasManyAnswers() {
        return hasManyAnswers;
    }

    /** What the socket has taken so far. It also grows within a large body. */
    public long writtenBytes() {
        return progress.writtenBytes();
    }

    /** Completes with true when the socket has taken all that was added so far, or with false when it has closed. On the event loop. */
    CompletableFuture<Boolean> whenWritten() {
        long bytes;
        synchronized (this) {
            bytes = addedBytes;
        }
        return progress.whenWritten(bytes);
    }

    /** Whether the connection closes, and takes no further frames. */
    public synchronized boolean hasEnded() {
        return hasEnded;
    }

    public void answer(byte[] bytes) {
        addAnswer(webSocket == null ? bytes : webSocket.message(bytes, bytes.length));
    }

    /** Adds a whole frame of WebSocket. A client that reads nothing gets none, because they would pile up. */
    void pong(byte[] frame) {
        if (!hasManyAnswers) {
            addAnswer(frame);
        }
    }

    private synchronized void addAnswer(byte[] frame) {
        OutgoingChunk chunk = countedRoom(frame.length);
        if (chunk != null) {
            chunk.bytes.writeBytes(frame);
            chunk.answerBytes += frame.length;
            answerBytes += frame.length;
            if (answerBytes > windowBytes) {
                hasManyAnswers = true;
            }
        }
    }

    /** Adds the first {@code count} bytes, which deliver messages of a queue. */
    public synchronized void delivery(byte[] bytes, int count) {
        byte[] frames = webSocket == null ? bytes : webSocket.message(bytes, count);
        int length = webSocket == null ? count : frames.length;
        OutgoingChunk chunk = deliveryRoom(length);
        if (chunk != null) {
            chunk.bytes.writeBytes(frames, 0, length);
        }
    }

    /**
     * Adds the frame of a delivery with a large body.
     *
     * @param rest what follows the head. The caller counts its memory until {@link #whenRoom} has completed
     */
    public synchronized void delivery(byte[] head, Iterable<ByteString> rest) {
        byte[] start = webSocket == null ? head : webSocket.beginMessage(head, rest);
        OutgoingBody body = new OutgoingBody(rest);
        int size = body.remainingBytes();
        boolean isCopied = size <= COPIED_BYTES_MAX && deliveryBytes + size <= windowBytes;
        OutgoingChunk chunk = deliveryRoom(start.length + (isCopied ? size : 0));
        if (chunk != null) {
            chunk.bytes.writeBytes(start);
            if (isCopied) {
                body.copyTo(chunk.bytes, size);
            } else {
                deliveryBodies++;
                attach(chunk, body, () -> releaseDeliveries(0, 1));
            }
        }
    }

    private @Nullable OutgoingChunk deliveryRoom(int size) {
        OutgoingChunk chunk = countedRoom(size);
        if (chunk != null) {
            chunk.deliveryBytes += size;
            deliveryBytes += size;
        }
        return chunk;
    }

    private void attach(OutgoingChunk chunk, OutgoingBody body, Runnable afterBody) {
        chunk.body = body;
        addedBytes += body.remainingBytes();
        chunk.afterBody = afterBody;
        nextChunkBytes = CHUNK_BYTES_MIN;
    }

    /** Adds the frame of a delivery, in the way that suits its size. */
    public void delivery(ByteString frame) {
        if (frame.size() < SHARED_BYTES_MIN) {
            delivery(frame.toByteArray(), frame.size());
        } else {
            delivery(new byte[0], List.of(frame));
        }
    }

    /** Completes when few deliveries wait for the client and none of them refers to its body, or the connection has closed. */
    public synchronized CompletableFuture<Void> whenRoom() {
        if (hasRoom()) {
            return CompletableFuture.completedFuture(null);
        }
        if (roomForDeliveries == null) {
            roomForDeliveries = new CompletableFuture<>();
        }
        return roomForDeliveries;
    }

    private boolean hasRoom() {
        return deliveryBodies == 0 && (hasEnded || deliveryBytes <= windowBytes);
    }

    private void releaseDeliveries(int bytes, int bodies) {
        CompletableFuture<Void> waiting;
        synchronized (this) {
            deliveryBytes -= bytes;
            deliveryBodies -= bodies;
            waiting = roomForDeliveries;
            if (waiting == null || !hasRoom()) {
                return;
            }
            roomForDeliveries = null;
        }
        waiting.complete(null);
    }

    /**
     * Adds the frame of a message, whose middle differs from subscriber to subscriber. The connection counts it as delivered.
     *
     * @param tail must not change. If it is large, all connections that get the same array share it
     * @return false if the message is dropped
     */
    public synchronized boolean message(byte[] head, byte[] middle, byte[] tail) {
        if (tail.length >= SHARED_BYTES_MIN && (tail.length > COPIED_BYTES_MAX || !backlog.hasRoomForCopies())) {
            return offerShared(Bytes.concat(head, middle), tail);
        }
        if (webSocket == null) {
            return offer(head, middle, tail);
        }
        byte[] whole = Bytes.concat(head, middle, tail);
        return offer(webSocket.message(whole, whole.length), NOTHING, NOTHING);
    }

    private boolean offerShared(byte[] head, byte[] tail) {
        List<ByteString> rest = List.of(unsafeWrap(tail));
        byte[] start = webSocket == null ? head : webSocket.beginMessage(head, rest);
        OutgoingChunk chunk = !hasEnded && backlog.offer(start.length, tail, tail.length) ? room(start.length) : null;
        if (chunk == null) {
            return false;
        }
        chunk.bytes.writeBytes(start);
        uncountedMessages++;
        attach(chunk, new OutgoingBody(rest), () -> backlog.release(0, tail, tail.length));
        return true;
    }

    private boolean offer(byte[] head, byte[] middle, byte[] tail) {
        int size = head.length + middle.length + tail.length;
        OutgoingChunk chunk = !hasEnded && backlog.offer(size) ? room(size) : null;
        if (chunk == null) {
            return false;
        }
        uncountedMessages++;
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

    private @Nullable OutgoingChunk countedRoom(int size) {
        OutgoingChunk chunk = room(size);
        if (chunk != null && chunk.countedBytes == 0) {
            chunk.countedBytes = chunk.bytes.capacity();
            memory.take(chunk.countedBytes);
            windowBytes = memory.windowBytes();
        }
        return chunk;
    }

    /** Null if nothing more is sent. */
    private @Nullable OutgoingChunk room(int size) {
        if (hasEnded) {
            return null;
        }
        OutgoingChunk last = chunks.peekLast();
        if (last == null || !last.hasRoom(size)) {
            ByteBuf buffer = allocate(Math.max(size, nextChunkBytes));
            if (buffer == null) {
                return null;
            }
            last = new OutgoingChunk(buffer);
            chunks.add(last);
            // A frame is not divided, so a buffer has room for several frames, or for exactly one.
            nextChunkBytes =
                    size > CHUNK_BYTES_MAX / 4 ? CHUNK_BYTES_MIN : Math.min(CHUNK_BYTES_MAX, 4 * nextChunkBytes);
        }
        addedBytes += size;
        if (!isDue) {
            isDue = true;
            EventLoops.afterReads(channel.eventLoop(), this::sendLater);
        }
        return last;
    }

    /** Null if no direct memory is left. That closes this connection; the caller can be the thread of another client. */
    private synchronized @Nullable ByteBuf allocate(int size) {
        try {
            return channel.alloc().ioBuffer(size);
        } catch (OutOfMemoryError e) {
            hasEnded = true;
            onLoop(() -> channel.pipeline().fireExceptionCaught(e));
            return null;
        }
    }

    void sendLater() {
        onLoop(send);
    }

    void onLoop(Runnable task) {
        ThreadPools.tryExecute(channel.eventLoop(), task);
    }

    /** While the client does not read, frames stay here, where they fill their buffers. On the event loop. */
    public void send() {
        boolean hasWritten = true;
        while (hasWritten && (finished == null ? channel.isWritable() : channel.isActive())) {
            hasWritten = writeNext();
        }
        channel.flush();
    }

    private boolean writeNext() {
        if (begun != null && begun.body != null) {
            return writePiece(begun.body, begun.afterBody);
        }
        OutgoingChunk chunk = take();
        if (chunk != null) {
            begun = chunk.body == null ? null : chunk;
            write(chunk);
        } else if (finished != null && !hasWrittenAll) {
            hasWrittenAll = true;
            channel.write(webSocket == null ? Unpooled.EMPTY_BUFFER : webSocket.lastFrame(), finished);
        }
        return chunk != null;
    }

    private synchronized @Nullable OutgoingChunk take() {
        if (uncountedMessages > 0) {
            ClientConnection.of(channel).countDelivered(uncountedMessages);
            uncountedMessages = 0;
        }
        OutgoingChunk chunk = chunks.poll();
        if (chunk == null) {
            isDue = false;
        } else if (chunks.isEmpty()) {
            nextChunkBytes = Math.max(CHUNK_BYTES_MIN, Math.min(CHUNK_BYTES_MAX, 2 * chunk.bytes.readableBytes()));
        }
        return chunk;
    }

    private void write(OutgoingChunk chunk) {
        int answers = chunk.answerBytes;
        int deliveries = chunk.deliveryBytes;
        int counted = chunk.countedBytes;
        int size = chunk.bytes.readableBytes();
        channel.write(chunk.bytes).addListener(written -> {
            progress.ended(size, written.isSuccess());
            memory.release(counted);
            backlog.release(size - answers - deliveries);
            if (deliveries > 0) {
                releaseDeliveries(deliveries, 0);
            }
            if (answers > 0 && releaseAnswers(answers)) {
                onFewAnswers.run();
            }
        });
    }

    /** Returns whether they were many, and are few now. */
    private synchronized boolean releaseAnswers(int bytes) {
        answerBytes -= bytes;
        if (!hasManyAnswers || answerBytes > windowBytes) {
            return false;
        }
        hasManyAnswers = false;
        return true;
    }

    /** Returns false if the socket must first take the earlier pieces. */
    private boolean writePiece(OutgoingBody body, Runnable afterBody) {
        int size = Math.min(body.remainingBytes(), memory.windowBytes() / 2 - pieceBytes);
        ByteBuf piece = size > 0 ? allocate(size) : null;
        if (piece == null) {
            return false;
        }
        body.copyTo(piece, size);
        boolean isLast = body.remainingBytes() == 0;
        begun = isLast ? null : begun;
        pieceBytes += size;
        memory.take(size);
        channel.write(piece).addListener(written -> {
            progress.ended(size, written.isSuccess());
            memory.release(size);
            backlog.release(0); // the subscriber makes progress
            pieceBytes -= size;
            if (pieceBytes == 0 && begun != null) {
                sendLater();
            }
        });
        if (isLast) {
            afterBody.run();
        }
        return true;
    }

    /** Takes no more frames. Sends at once what the socket takes, and the rest as the client reads. On the event loop. */
    ChannelFuture finish() {
        synchronized (this) {
            hasEnded = true;
        }
        ChannelPromise done = finished == null ? channel.newPromise() : finished;
        finished = done;
        long before;
        do {
            before = writtenBytes();
            send();
        } while (!hasWrittenAll && writtenBytes() > before);
        return done;
    }

    /** Closes the connection without the frames that wait, because others need their memory. */
    public void evict() {
        onLoop(() -> {
            if (channel.isActive()) {
                LOG.info(
                        "closing the connection of {}: it reads too slowly, and others need the memory",
                        channel.remoteAddress());
                channel.pipeline().firstContext().close(); // the handler of TLS would wait for the client
            }
        });
    }

    /** The connection has closed. On the event loop. */
    void discard() {
        begun = null;
        synchronized (this) {
            hasEnded = true;
            for (OutgoingChunk chunk : chunks) {
                chunk.bytes.release();
                memory.release(chunk.countedBytes);
            }
            chunks.clear();
            deliveryBodies = 0;
            backlog.close();
            memory.close();
        }
        releaseDeliveries(0, 0);
        progress.ended(0, false);
    }
}
