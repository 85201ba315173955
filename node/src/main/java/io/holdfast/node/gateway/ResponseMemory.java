package io.holdfast.node.gateway;

import io.holdfast.node.gateway.ResponseBuffers.Block;
import io.holdfast.storage.log.ReadMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory of one response with records, from which a socket sends without a copy. Small reads share a buffer. While the node has no free
 * buffer, the memory is in the heap. It must end in {@link #close} or {@link #asResponse}. One thread at a time.
 */
public final class ResponseMemory implements ReadMemory, AutoCloseable {
    private final ResponseBuffers buffers;
    /** The position of each is the start of its free part. */
    private final List<Block> blocks = new ArrayList<>();

    ResponseMemory(ResponseBuffers buffers) {
        this.buffers = buffers;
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
