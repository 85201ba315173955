package io.holdfast.node.log;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.storage.log.ReadMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Reusable buffers for slices that are read and sent. Reuse avoids clearing and garbage collection, and the memory may still be in a
 * processor cache. Any thread.
 */
final class SliceMemory {
    private final int bufferBytes;
    private final MemoryShare share;
    private final BlockingQueue<ByteBuffer> free;

    /**
     * @param bufferBytes size of each buffer; larger ones are allocated on demand and not kept
     * @param buffersMax most buffers to keep
     * @param share counts the buffers that are kept
     */
    SliceMemory(int bufferBytes, int buffersMax, MemoryShare share) {
        this.share = share;
        this.bufferBytes = bufferBytes;
        free = new ArrayBlockingQueue<>(buffersMax);
    }

    /** Creates a lease. Close it when the data in its buffers is no longer needed. */
    Lease lease() {
        return new Lease();
    }

    int kept() {
        return free.size();
    }

    /** The buffers of one slice. One thread at a time. */
    final class Lease implements ReadMemory, AutoCloseable {
        private final List<ByteBuffer> taken = new ArrayList<>(1);

        @Override
        public ByteBuffer take(int bytes) {
            if (bytes > bufferBytes) {
                return ByteBuffer.allocate(bytes);
            }
            ByteBuffer kept = free.poll();
            if (kept != null) {
                share.release(bufferBytes);
            }
            ByteBuffer buffer = kept == null ? ByteBuffer.allocate(bufferBytes) : kept;
            taken.add(buffer);
            return buffer.clear().limit(bytes);
        }

        @Override
        public void close() {
            for (ByteBuffer buffer : taken) {
                if (share.available() >= bufferBytes && free.offer(buffer)) {
                    share.take(bufferBytes);
                }
            }
            taken.clear();
        }
    }
}
