package io.holdfast.storage.log;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The 32 bytes before each payload in a segment, big-endian (docs/formats/segment.md).
 *
 * <pre>
 *  0  uint32  magic "HFM1"
 *  4  uint32  payload length
 *  8  uint64  Raft index
 * 16  uint64  Raft term
 * 24  uint32  CRC32C of the payload
 * 28  uint32  CRC32C of bytes 0 to 27
 * </pre>
 */
record FrameHeader(FrameId id, int length, int payloadCrc) {
    static final int BYTES = 32;
    private static final int MAGIC = 0x48464D31;
    private static final int CRC_AT = 28;

    static FrameHeader of(FrameId id, ByteBuffer payload) {
        return new FrameHeader(id, payload.remaining(), Checksums.crc32c(payload));
    }

    ByteBuffer encode() {
        ByteBuffer header = ByteBuffer.allocate(BYTES);
        header.putInt(MAGIC)
                .putInt(length)
                .putLong(id.index())
                .putLong(id.term())
                .putInt(payloadCrc);
        header.putInt(Checksums.crc32c(header.duplicate().flip()));
        return header.flip();
    }

    /** Null if the bytes are not a valid header. */
    static @Nullable FrameHeader decode(ByteBuffer bytes) {
        ByteBuffer in = bytes.slice();
        if (in.remaining() < BYTES || in.getInt(0) != MAGIC) {
            return null;
        }
        if (Checksums.crc32c(in.slice(0, CRC_AT)) != in.getInt(CRC_AT) || in.getInt(4) < 0) {
            return null;
        }
        return new FrameHeader(new FrameId(in.getLong(8), in.getLong(16)), in.getInt(4), in.getInt(24));
    }
}
