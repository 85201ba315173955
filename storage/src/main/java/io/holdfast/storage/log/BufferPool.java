package io.holdfast.storage.log;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A limited number of equal buffers outside the heap. Each is allocated when it is first needed. Thread-safe. */
public final class BufferPool {
    private final int bufferBytes;
    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private int unallocated;

    public BufferPool(int bufferBytes, int buffersMax) {
        this.bufferBytes = bufferBytes;
        this.unallocated = buffersMax;
    }

    public int bufferBytes() {
        return bufferBytes;
    }

    /** An empty buffer; null if all are in use. */
    public synchronized @Nullable ByteBuffer take() {
        if (free.isEmpty() && unallocated > 0) {
            unallocated--;
            return ByteBuffer.allocateDirect(bufferBytes);
        }
        return free.poll();
    }

    public synchronized void giveBack(ByteBuffer buffer) {
        free.push(buffer.clear());
    }
}
