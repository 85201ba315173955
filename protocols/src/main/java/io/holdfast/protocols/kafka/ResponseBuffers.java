package io.holdfast.protocols.kafka;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.storage.log.BufferPool;
import io.holdfast.storage.log.ReadMemory;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The node's buffers outside the heap for records on their way from a segment to a Kafka client. Each is allocated when it is first needed,
 * and is never freed. Netty's allocators return buffers of this size to the system, which then has to clear new pages for each response. Any
 * thread.
 */
final class ResponseBuffers {
    private final List<BufferPool> pools;
    private final Counter usedBytes;
    private final MemoryShare share;

    /** A buffer that is in use. */
    record Block(ByteBuffer bytes, BufferPool pool) {}

    /** @param pools by the size of their buffers, the smallest first */
    ResponseBuffers(List<BufferPool> pools, Counter usedBytes, MemoryShare share) {
        this.share = share;
        this.pools = pools;
        this.usedBytes = usedBytes;
    }

    /** Less than 64 MiB together. Consumers read 1 MiB of a partition by default. */
    static ResponseBuffers ofNode(Counter usedBytes, MemoryShare share) {
        return new ResponseBuffers(
                List.of(
                        new BufferPool(64 << 10, 64),
                        new BufferPool((1 << 20) + ReadMemory.SPARE_BYTES, 40),
                        new BufferPool(4 << 20, 4)),
                usedBytes,
                share);
    }

    /** The smallest free buffer with this many bytes; null if there is none. */
    @Nullable
    Block take(int bytes) {
        for (BufferPool pool : pools) {
            ByteBuffer free =
                    pool.bufferBytes() >= bytes && share.available() >= pool.bufferBytes() ? pool.take() : null;
            if (free != null) {
                share.take(pool.bufferBytes());
                usedBytes.inc(pool.bufferBytes());
                return new Block(free, pool);
            }
        }
        return null;
    }

    void giveBack(Block block) {
        block.pool.giveBack(block.bytes);
        share.release(block.pool.bufferBytes());
        usedBytes.dec(block.pool.bufferBytes());
    }
}
