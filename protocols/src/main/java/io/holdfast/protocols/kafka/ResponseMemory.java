package io.holdfast.protocols.kafka;

import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.node.response.MemoryGrant;
import io.holdfast.protocols.kafka.ResponseBuffers.Block;
import io.holdfast.storage.log.ReadMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory of one Kafka response with records, from which a socket sends without a copy. Small reads share a buffer. While the node has no
 * free buffer, the memory is in the heap. It must end in {@link #close} or {@link #asResponse}. One thread at a time.
 */
public final class ResponseMemory implements ReadMemory, AutoCloseable {
    private final ResponseBuffers buffers;
    /** The position of each is the start of its free part. */
    private final List<Block> blocks = new ArrayList<>();

    private final MemoryGrant grant;
    private final boolean isAmple;
    private long recordBytes;

    /** The smallest batch that was left out; 0 if none was. */
    private long leftOutBytes;

    /** @param isAmple whether any batch may exceed the grant if there is memory, and not only the first */
    ResponseMemory(ResponseBuffers buffers, MemoryGrant grant, boolean isAmple) {
        this.buffers = buffers;
        this.grant = grant;
        this.isAmple = isAmple;
    }

    /** False if the wait for memory has ended without any. */
    public boolean hasGrant() {
        return grant.bytes() > 0;
    }

    /** How many more bytes of records the response may have. */
    public long bytesLeft() {
        return grant.bytes() - recordBytes;
    }

    @Override
    public void admit(int batchBytes) {
        if (batchBytes > bytesLeft() && !((isAmple || recordBytes == 0) && grant.tryGrow(recordBytes + batchBytes))) {
            throw AcquireTerms.needs(batchBytes);
        }
    }

    void added(int batchBytes) {
        recordBytes += batchBytes;
    }

    void leftOut(long batchBytes) {
        leftOutBytes = leftOutBytes == 0 ? batchBytes : Math.min(leftOutBytes, batchBytes);
    }

    /** @throws io.holdfast.consensus.Refusal as {@link MemoryGrant#need}, if there were records and none has fitted */
    void finish() {
        if (recordBytes == 0 && leftOutBytes > 0) {
            throw AcquireTerms.needs(leftOutBytes);
        }
        grant.keep(recordBytes, 0);
    }

    @Override
    public ByteBuffer take(int bytes) {
        Block block = blocks.isEmpty() ? null : blocks.get(blocks.size() - 1);
        if (block == null || block.bytes().remaining() < bytes) {
            block = buffers.take(bytes);
            if (block == null) {
                return ByteBuffer.allocate(bytes);
            }
            blocks.add(block);
        }
        ByteBuffer free = block.bytes();
        ByteBuffer taken = free.slice(free.position(), bytes);
        free.position(free.position() + bytes);
        return taken;
    }

    /** Takes over the buffers of another memory, whose content stays valid. */
    void adopt(ResponseMemory other) {
        blocks.addAll(other.blocks);
        other.blocks.clear();
    }

    /** Joins the parts of the response without copying them. Releasing the result closes this memory. */
    public ByteBuf asResponse(List<ByteBuffer> parts) {
        ByteBuf[] wrapped = new ByteBuf[parts.size()];
        for (int i = 0; i < wrapped.length; i++) {
            wrapped[i] = Unpooled.wrappedBuffer(parts.get(i));
        }
        return new CompositeByteBuf(UnpooledByteBufAllocator.DEFAULT, true, Integer.MAX_VALUE, wrapped) {
            @Override
            protected void deallocate() {
                super.deallocate();
                close();
            }
        };
    }

    /** Gives the buffers to other responses. Nothing may use their bytes afterwards. */
    @Override
    public void close() {
        blocks.forEach(buffers::giveBack);
        blocks.clear();
    }
}
