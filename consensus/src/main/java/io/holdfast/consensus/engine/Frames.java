package io.holdfast.consensus.engine;

import io.holdfast.consensus.engine.member.Message.Leading;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * What nodes send to each other on a connection: the preamble, then frames. A frame is its length (4), its kind (1) and its content. The
 * first one is a greeting. All numbers are big-endian.
 */
final class Frames {
    /** "HFPART" and version 1. */
    static final long PREAMBLE = 0x4846_5041_5254_0001L;

    /** The names of the sender and of the receiver, the sender's address and its cluster: each with its length (2). */
    static final int HELLO = 0;
    /** {@link MessageFormat Messages}, without gaps. An empty frame shows that the sender lives. */
    static final int MESSAGES = 1;
    /**
     * All groups that the sender leads and the receiver may be a member of: the group (16), the term (8) and the last committed entry (8).
     * The receiver answers with one byte, so that the sender notices a dead connection long before TCP does.
     */
    static final int LEADERSHIPS = 2;

    static final int LENGTH_BYTES = 4;
    /** More than one frame of messages with the largest entry. */
    static final int BYTES_MAX = 80 << 20;

    private Frames() {}

    /** Begins a frame. {@link #finish} sets its length. */
    static ByteBuf begin(ByteBufAllocator allocator, int kind) {
        return allocator.directBuffer(256).writeInt(0).writeByte(kind);
    }

    /** Returns the size of the frame. */
    static int finish(ByteBuf frame) {
        int bytes = frame.readableBytes();
        frame.setInt(frame.readerIndex(), bytes - LENGTH_BYTES);
        return bytes;
    }

    static ByteBuf hello(ByteBufAllocator allocator, Peer from, String clusterId, String to) {
        ByteBuf preamble = allocator.directBuffer(256).writeLong(PREAMBLE);
        ByteBuf frame = begin(allocator, HELLO);
        write(from.name(), frame);
        write(to, frame);
        write(from.address(), frame);
        write(clusterId, frame);
        finish(frame);
        preamble.writeBytes(frame);
        frame.release();
        return preamble;
    }

    private static void write(String text, ByteBuf to) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.writeShort(bytes.length).writeBytes(bytes);
    }

    static String readText(ByteBuffer from) {
        byte[] bytes = new byte[from.getShort()];
        from.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static void writeLeaderships(Map<GroupId, Leading> led, ByteBuf to) {
        led.forEach((group, leading) -> to.writeLong(group.uuid().getMostSignificantBits())
                .writeLong(group.uuid().getLeastSignificantBits())
                .writeLong(leading.term())
                .writeLong(leading.commit()));
    }

    static Map<GroupId, Leading> readLeaderships(ByteBuffer from) {
        Map<GroupId, Leading> led = new HashMap<>();
        while (from.hasRemaining()) {
            led.put(new GroupId(new UUID(from.getLong(), from.getLong())), new Leading(from.getLong(), from.getLong()));
        }
        return led;
    }
}
