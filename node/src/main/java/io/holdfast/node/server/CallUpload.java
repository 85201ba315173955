package io.holdfast.node.server;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UploadBuffer;
import io.holdfast.node.request.UploadMemory;
import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Collects the large messages of one call, because gRPC would keep an incomplete message in memory. gRPC gets the prefix of such a message
 * at once, and its body when that is complete. The upload begins when gRPC reads the prefix: it has then accepted the caller and the size.
 * Until then, the bytes are {@link UnreadBytes}. On the event loop.
 */
final class CallUpload implements UploadMemory.Source {
    /** One byte of flags, and the length of the body in four bytes. */
    private static final int PREFIX_BYTES = 5;

    private final GrpcUploads connection;
    private final Http2Stream stream;
    private final CallMemory memory;
    private final Upload upload;
    private final Deque<ByteBuf> received = new ArrayDeque<>(2);
    private boolean isEndReceived;
    private boolean hasEnded;
    private boolean isRefused;

    private int prefixBytes;
    private int length;
    /** The prefixes that gRPC has got, but not read. */
    private int unreadPrefixes;
    /** What is missing of a body that gRPC collects itself. */
    private int passingBytes;

    private boolean isLarge;
    private @Nullable UploadBuffer body;
    private @Nullable CompletableFuture<RequestMemory.Request> reserved;

    CallUpload(GrpcUploads connection, Http2Stream stream, CallMemory memory, UploadMemory uploads) {
        this.connection = connection;
        this.stream = stream;
        this.memory = memory;
        this.upload = uploads.open(memory::owner, this);
    }

    void receive(ByteBuf data, boolean isLast) {
        if (!hasEnded) {
            if (data.isReadable()) {
                received.add(data.retainedSlice());
            }
            isEndReceived = isLast;
            advance();
        }
    }

    /** gRPC has read a prefix. It must not get further bytes during this call. */
    void prefixRead() {
        if (--unreadPrefixes == 0 && isLarge) {
            resume();
        }
    }

    /** How many of the bytes that gRPC has not read use memory that the upload does not count. */
    int uncountedOf(int unreadBytes) {
        return isRefused ? 0 : unreadBytes - (body == null ? 0 : body.size());
    }

    private void advance() {
        try {
            boolean goesOn = true;
            while (goesOn && !hasEnded) {
                goesOn = isLarge ? unreadPrefixes == 0 && passLargeBody() : passUntilLargeBody();
            }
        } catch (Refusal refusal) {
            refuse(refusal);
        } catch (Http2Exception | RuntimeException | OutOfMemoryError e) { // direct memory has a limit of its own
            end();
            connection.fail(e);
        }
    }

    /** Passes the next buffer, or its part before a large body. Returns false if there is none. */
    private boolean passUntilLargeBody() throws Http2Exception {
        ByteBuf data = received.peek();
        if (data == null) {
            if (isEndReceived) {
                end();
                connection.pass(stream, Unpooled.EMPTY_BUFFER, true);
            }
            return false;
        }
        int start = data.readerIndex();
        boolean isFound = skipToLargeBody(data);
        ByteBuf before = data.retainedSlice(start, data.readerIndex() - start);
        releaseIfRead();
        try {
            connection.pass(stream, before, false);
        } finally {
            before.release();
        }
        isLarge = isFound;
        return true;
    }

    private boolean skipToLargeBody(ByteBuf data) {
        while (data.isReadable()) {
            if (passingBytes > 0) {
                int count = Math.min(passingBytes, data.readableBytes());
                data.skipBytes(count);
                passingBytes -= count;
                continue;
            }
            length = (length << Byte.SIZE) | data.readUnsignedByte(); // the fifth byte shifts the flags out
            if (++prefixBytes == PREFIX_BYTES) {
                prefixBytes = 0;
                unreadPrefixes++;
                if (length < 0 || length > Math.max(RequestMemory.SMALL_BYTES, data.readableBytes())) {
                    return true;
                }
                passingBytes = length;
            }
        }
        return false;
    }

    /** Returns false if the body waits for bytes or memory. */
    private boolean passLargeBody() throws Http2Exception {
        if (body == null) {
            body = upload.begin(connection.allocator(), length);
            connection.changeWindow(stream, length);
        }
        UploadBuffer whole = body;
        if (reserved == null) {
            if (!collect(whole)) {
                return false;
            }
            upload.pause(false);
            reserved = whole.loadAfter(memory.reserve(length, upload.isSlow()));
            if (!reserved.isDone()) {
                reserved.thenRun(this::resume);
            }
        }
        if (!reserved.isDone()) {
            return false;
        }
        memory.useForNextMessage(reserved.join());
        reserved = null;
        body = null;
        isLarge = false;
        try {
            connection.changeWindow(stream, -length);
            for (ByteBuf piece : whole.pieces()) {
                connection.pass(stream, piece, false);
            }
        } finally {
            whole.release();
        }
        return true;
    }

    /** Returns whether the body is complete. */
    private boolean collect(UploadBuffer into) {
        boolean mayRead = upload.mayRead(false);
        while (mayRead && into.size() < length && !received.isEmpty()) {
            into.add(received.element(), Math.min(received.element().readableBytes(), length - into.size()));
            releaseIfRead();
            mayRead = into.size() == length || upload.mayRead(true);
        }
        connection.setReading(this, mayRead);
        if (isEndReceived && received.isEmpty() && into.size() < length) {
            throw Refusal.invalid("send whole messages: the request ends inside a message");
        }
        return into.size() == length;
    }

    private void releaseIfRead() {
        if (!received.element().isReadable()) {
            received.remove().release();
        }
    }

    @Override
    public void resume() {
        connection.execute(this::advance);
    }

    @Override
    public void abort(String why) {
        connection.execute(() -> refuse(RequestMemory.overloaded(why)));
    }

    private void refuse(Refusal refusal) {
        isRefused = true;
        end();
        memory.refuse(refusal);
    }

    /** Frees all bytes, and discards those that follow. */
    void end() {
        hasEnded = true;
        if (reserved != null) {
            RequestMemory.giveUp(reserved);
            reserved = null;
        }
        if (body != null) {
            body.release();
            body = null;
        }
        received.forEach(ByteBuf::release);
        received.clear();
        connection.setReading(this, true);
    }
}
