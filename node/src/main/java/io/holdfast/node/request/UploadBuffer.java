package io.holdfast.node.request;

import io.holdfast.node.request.RequestMemory.Request;
import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes of one request that have arrived so far. The first ones can be in a file; the others are in pieces outside the heap. On the
 * event loop, which never waits for the file.
 */
public final class UploadBuffer {
    private static final Logger LOG = LoggerFactory.getLogger(UploadBuffer.class);
    private static final int PIECE_BYTES_MIN = 1 << 10;
    /** A piece is larger only if its bytes have arrived. */
    private static final int PIECE_BYTES_MAX = 64 << 10;

    private final Upload upload;
    private final UploadFiles files;
    private final ByteBufAllocator allocator;
    private final int bytesMax;
    /** Once a file is being loaded, only {@link #fileWork} changes it. */
    private final List<ByteBuf> pieces = new ArrayList<>();

    private ByteBuf last = Unpooled.EMPTY_BUFFER;
    private int size;
    private @Nullable Path file;
    private int fileBytes;
    /** The latest use of the file. Each one waits for the one before. */
    private CompletableFuture<Void> fileWork = CompletableFuture.completedFuture(null);

    private @Nullable CompletableFuture<Request> loaded;

    UploadBuffer(Upload upload, UploadFiles files, ByteBufAllocator allocator, int bytesMax) {
        this.upload = upload;
        this.files = files;
        this.allocator = allocator;
        this.bytesMax = bytesMax;
    }

    public int size() {
        return size;
    }

    /** Only while it is empty. */
    public void allocateAll() {
        last = newPiece(bytesMax);
        pieces.add(last);
    }

    public void add(ByteBuf from, int count) {
        int fitting = Math.min(count, last.writableBytes());
        last.writeBytes(from, fitting);
        if (fitting < count) {
            int usual = Math.min(Math.max(PIECE_BYTES_MIN, (size - fileBytes) / 4), PIECE_BYTES_MAX);
            last = newPiece(Math.max(count - fitting, Math.min(usual, bytesMax - size - fitting)));
            pieces.add(last);
            last.writeBytes(from, count - fitting);
        }
        size += count;
    }

    private ByteBuf newPiece(int bytes) {
        ByteBuf piece = allocator.directBuffer(bytes, bytes);
        upload.countMemory(bytes);
        return piece;
    }

    /** The room for all missing bytes, into which a socket can read; null if there is none. The caller releases it. */
    public @Nullable ByteBuf rest() {
        return last.isWritable() && size + last.writableBytes() == bytesMax
                ? last.retainedSlice(last.writerIndex(), last.writableBytes()).clear()
                : null;
    }

    /** So many bytes were read into {@link #rest}. */
    public void advance(int count) {
        last.writerIndex(last.writerIndex() + count);
        size += count;
    }

    /** Moves the pieces to the file. The result completes when their memory is free. If it fails, the upload is aborted. */
    CompletableFuture<Void> spill() {
        if (loaded == null && !pieces.isEmpty()) {
            Path path = file == null ? files.newPath() : file;
            List<ByteBuf> moved = List.copyOf(pieces);
            pieces.clear();
            last = Unpooled.EMPTY_BUFFER;
            upload.countFile(size - fileBytes);
            file = path;
            fileBytes = size;
            fileWork = fileWork.thenRunAsync(() -> files.append(path, moved), files.executor)
                    .whenComplete((written, failure) -> {
                        free(moved);
                        if (failure != null) {
                            abort(failure);
                        }
                    });
        }
        return fileWork;
    }

    /**
     * The request is complete. The result has its memory as soon as all its bytes are in pieces. A caller that does not wait any longer
     * cancels the result.
     */
    public CompletableFuture<Request> loadAfter(CompletableFuture<Request> reserved) {
        Path path = file;
        if (path == null) {
            loaded = reserved;
            return reserved;
        }
        CompletableFuture<Request> result = new CompletableFuture<>();
        result.whenComplete((memory, cancellation) -> {
            if (cancellation != null) {
                RequestMemory.giveUp(reserved);
            }
        });
        fileWork = fileWork.runAfterBothAsync(reserved, () -> load(path), files.executor);
        fileWork.whenComplete((read, failure) -> {
            if (failure == null) {
                result.complete(reserved.join());
            } else if (!result.isCancelled()) {
                abort(failure);
            }
        });
        loaded = result;
        return result;
    }

    private void load(Path path) {
        pieces.add(0, newPiece(fileBytes));
        files.read(path, pieces.get(0));
    }

    private void abort(Throwable failure) {
        LOG.warn("cannot use the temporary file of a request: {}", failure.getMessage());
        upload.abort("the node cannot store an incomplete request");
    }

    /** Valid until {@link #release}, unless the caller retains them. */
    public List<ByteBuf> pieces() {
        return pieces;
    }

    /** The caller releases the result. */
    public ByteBuf toBuffer() {
        if (pieces.size() == 1) {
            return pieces.get(0).retain();
        }
        ByteBuf whole = allocator.directBuffer(size, size);
        pieces.forEach(whole::writeBytes);
        return whole;
    }

    public byte[] toArray() {
        byte[] whole = new byte[size];
        pieces.forEach(Unpooled.wrappedBuffer(whole).clear()::writeBytes);
        return whole;
    }

    /** Call it once. */
    public void release() {
        if (loaded != null && !loaded.isDone()) {
            loaded.cancel(false);
        }
        upload.end(this);
        fileWork.whenComplete((done, failure) -> free(pieces));
        Path path = file;
        if (path != null) {
            fileWork.whenCompleteAsync((done, failure) -> delete(path), files.executor);
        }
    }

    private void free(List<ByteBuf> unused) {
        long bytes = 0;
        for (ByteBuf piece : unused) {
            bytes += piece.capacity();
            piece.release();
        }
        upload.countMemory(-bytes);
    }

    private void delete(Path path) {
        files.delete(path);
        upload.countFile(-fileBytes);
    }
}
