package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.consensus.raft.GroupId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The commands that one iteration of the loop sends, in direct memory. All followers share one copy. Loop thread. */
final class DirectCommands {
    private final Map<Key, ByteBuf> copies = new HashMap<>();

    private record Key(GroupId group, long index, long term) {}

    /** The command of the entry. The caller releases it. */
    ByteBuf of(GroupId group, Entry entry) {
        return copies.computeIfAbsent(new Key(group, entry.index(), entry.term()), added -> copy(entry.command()))
                .retainedSlice();
    }

    private static ByteBuf copy(ByteBuffer command) {
        return PooledByteBufAllocator.DEFAULT.directBuffer(command.remaining()).writeBytes(command.duplicate());
    }

    /** The memory of a command is free once all links have sent it. */
    void clear() {
        copies.values().forEach(ByteBuf::release);
        copies.clear();
    }
}
