package io.holdfast.node.gateway;

import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UploadBuffer;
import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The body of the current request and its memory, for a connection that answers one request after the other. On the event loop. */
public final class RequestBody {
    private final ClientSocket socket;
    private final Upload upload;
    private @Nullable UploadBuffer buffer;
    private @Nullable CompletableFuture<RequestMemory.Request> reserved;
    private boolean hasProgress;

    /** @param resume runs when {@link #mayRead} can have another result */
    public RequestBody(ClientSocket socket, Runnable resume) {
        this.socket = socket;
        this.upload = socket.openUpload(resume);
    }

    public int size() {
        return buffer == null ? 0 : buffer.size();
    }

    /** @param bytesMax of the whole body */
    public void add(ByteBuf bytes, int bytesMax) {
        if (bytes.isReadable()) {
            if (buffer == null) {
                buffer = upload.begin(socket.channel().alloc(), bytesMax);
            }
            hasProgress = true;
            buffer.add(bytes, bytes.readableBytes());
        }
    }

    /** Whether there is memory to read on. */
    public boolean mayRead() {
        boolean mayRead = reserved != null || upload.mayRead(hasProgress);
        hasProgress = false;
        return mayRead;
    }

    /** Passes the body on, as soon as the heap has room for it. */
    public void finish(Consumer<byte[]> then) {
        upload.pause(false);
        reserved = socket.reserve(size(), size() <= RequestMemory.SMALL_BYTES);
        if (buffer != null) {
            reserved = buffer.loadAfter(reserved);
        }
        if (reserved.isDone()) {
            pass(then);
        } else {
            reserved.thenRunAsync(() -> pass(then), socket.channel().eventLoop());
        }
    }

    private void pass(Consumer<byte[]> then) {
        if (reserved != null) {
            byte[] whole = buffer == null ? new byte[0] : buffer.toArray();
            releaseBuffer();
            then.accept(whole);
        }
    }

    /** Takes more memory for the body that was passed on, on any thread: see {@link RequestMemory.Request#grow}. */
    public IntConsumer growth() {
        return Objects.requireNonNull(reserved).join()::grow;
    }

    /** The request is answered or given up. */
    public void release() {
        releaseBuffer();
        if (reserved != null) {
            RequestMemory.giveUp(reserved);
        }
        reserved = null;
    }

    private void releaseBuffer() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }
}
