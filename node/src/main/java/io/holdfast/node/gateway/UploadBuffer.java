package io.holdfast.node.gateway;

import io.holdfast.node.request.UploadMemory.Upload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of one request that have arrived so far. It grows in pieces outside the heap, and counts them. On the event loop. */
final class UploadBuffer {
    private static final int PIECE_BYTES_MIN = 1 << 10;
    /** A piece is larger only if its bytes have arrived. */
    private static final int PIECE_BYTES_MAX = 64 << 10;

    private final Upload upload;
    private final ByteBufAllocator allocator;
    private final int bytesMax;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private ByteBuf last = Unpooled.EMPTY_BUFFER;
    private int capacity;

    UploadBuffer(Upload upload, ByteBufAllocator allocator, int bytesMax) {
        this.upload = upload;
        this.allocator = allocator;
        this.bytesMax = bytesMax;
        upload.begin(bytesMax);
    }

    int size() {
        return capacity - last.writableBytes();
    }

    /** Only while it is empty. */
    void allocateAll() {
        addPiece(bytesMax);
    }

    void add(ByteBuf from, int count) {
        int fitting = Math.min(count, last.writableBytes());
        last.writeBytes(from, fitting);
        if (fitting < count) {
            int usual = Math.min(Math.max(PIECE_BYTES_MIN, capacity / 4), PIECE_BYTES_MAX);
            addPiece(Math.max(count - fitting, Math.min(usual, bytesMax - capacity)));
            last.writeBytes(from, count - fitting);
        }
    }

    private void addPiece(int bytes) {
        last = allocator.directBuffer(bytes, bytes);
        pieces.add(last);
        capacity += bytes;
        upload.add(bytes);
    }

    /** The room for all missing bytes, into which a socket can read; null if there is none. The caller releases it. */
    @Nullable
    ByteBuf rest() {
        return capacity == bytesMax && last.isWritable()
                ? last.retainedSlice(last.writerIndex(), last.writableBytes()).clear()
                : null;
    }

    /** So many bytes were read into {@link #rest}. */
    void advance(int count) {
        last.writerIndex(last.writerIndex() + count);
    }

    /** The caller releases the result. */
    ByteBuf toBuffer() {
        if (pieces.size() == 1) {
            return last.retain();
        }
        ByteBuf whole = allocator.directBuffer(size(), size());
        pieces.forEach(whole::writeBytes);
        return whole;
    }

    byte[] toArray() {
        byte[] whole = new byte[size()];
        pieces.forEach(Unpooled.wrappedBuffer(whole).clear()::writeBytes);
        return whole;
    }

    /** Call it once. */
    void release() {
        pieces.forEach(ByteBuf::release);
        upload.end(bytesMax, capacity);
    }
}
