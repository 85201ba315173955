package io.holdfast.record;

import java.nio.ByteBuffer;

/** How a key or value names its schema: a zero byte, the id in four big-endian bytes, and then the payload. No method moves a buffer. */
public final class SchemaFraming {
    public static final int HEADER_BYTES = 1 + Integer.BYTES;

    private static final byte MAGIC = 0;

    private SchemaFraming() {}

    /** 0 if the value names no schema. */
    public static int id(ByteBuffer value) {
        ByteBuffer bytes = value.slice();
        return bytes.remaining() >= HEADER_BYTES && bytes.get() == MAGIC ? Math.max(0, bytes.getInt()) : 0;
    }

    /** For a value that has an id. */
    public static ByteBuffer payload(ByteBuffer value) {
        return value.slice(value.position() + HEADER_BYTES, value.remaining() - HEADER_BYTES);
    }

    public static byte[] frame(int id, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put(MAGIC)
                .putInt(id)
                .put(payload)
                .array();
    }
}
