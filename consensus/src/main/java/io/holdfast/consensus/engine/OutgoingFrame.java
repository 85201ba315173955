package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.raft.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/**
 * A {@link Frames frame} that is being written. The commands of larger entries stay in buffers of their own, and the socket gathers the parts
 * in one system call. Loop thread.
 */
final class OutgoingFrame {
    /** To copy a smaller command costs less than a buffer of its own. */
    private static final int OWN_BUFFER_BYTES_MIN = 2048;

    private final DirectCommands directCommands;
    private final ByteBuf fields;
    private final List<Insert> inserts = new ArrayList<>();
    private int insertedBytes;

    /** @param position in the fields */
    private record Insert(int position, ByteBuf command) {}

    OutgoingFrame(int kind, DirectCommands directCommands) {
        this.directCommands = directCommands;
        this.fields = Frames.begin(PooledByteBufAllocator.DEFAULT, kind);
    }

    /** The buffer for everything but commands. */
    ByteBuf fields() {
        return fields;
    }

    /** Adds the command of an entry after the fields that are written so far. */
    void addCommand(GroupId group, Entry entry) {
        int bytes = entry.command().remaining();
        if (bytes < OWN_BUFFER_BYTES_MIN) {
            fields.writeBytes(entry.command().duplicate());
        } else {
            inserts.add(new Insert(fields.writerIndex(), directCommands.of(group, entry)));
            insertedBytes += bytes;
        }
    }

    int bytes() {
        return fields.readableBytes() + insertedBytes;
    }

    /** Ends the frame. The caller releases the result. */
    ByteBuf finish() {
        if (inserts.isEmpty()) {
            Frames.finish(fields);
            return fields;
        }
        CompositeByteBuf whole = fields.alloc().compositeDirectBuffer(2 * inserts.size() + 1);
        int from = 0;
        for (Insert insert : inserts) {
            whole.addComponent(true, fields.retainedSlice(from, insert.position - from));
            whole.addComponent(true, insert.command);
            from = insert.position;
        }
        whole.addComponent(true, fields.readerIndex(from));
        Frames.finish(whole);
        return whole;
    }
}
