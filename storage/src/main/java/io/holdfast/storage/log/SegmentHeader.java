package io.holdfast.storage.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The first bytes of a segment's file. docs/formats/segment.md has the layout.
 *
 * @param identity the partition that the segment belongs to
 * @param firstIndex Raft index of the first frame; no frame has a lower one
 */
record SegmentHeader(LogIdentity identity, long firstIndex) {
    static final int BYTES = 40;
    private static final long MAGIC = 0x484F4C4446415354L; // "HOLDFAST"
    private static final int VERSION = 1;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putLong(MAGIC).putInt(VERSION).putLong(identity.topicId()).putInt(identity.partition());
        bytes.putLong(firstIndex).putInt(0);
        bytes.putInt(Checksums.crc32c(bytes.duplicate().flip()));
        return bytes.flip();
    }

    static boolean isIntact(ByteBuffer bytes) {
        return Checksums.crc32c(bytes.slice(0, BYTES - 4)) == bytes.getInt(BYTES - 4);
    }

    /**
     * Reads the header and checks it.
     *
     * @param expected the partition that the file should belong to
     * @param file for error messages
     */
    static SegmentHeader decode(ByteBuffer bytes, LogIdentity expected, Path file) throws DamagedLogException {
        if (!isIntact(bytes)) {
            throw new DamagedLogException(file + " has a header that does not match its checksum");
        }
        if (bytes.getLong() != MAGIC || bytes.getInt() != VERSION) {
            throw new DamagedLogException(file + " is not a segment of version " + VERSION);
        }
        LogIdentity found = new LogIdentity(bytes.getLong(), bytes.getInt());
        if (!found.equals(expected)) {
            throw new DamagedLogException(file + " belongs to partition " + found + ", not " + expected);
        }
        return new SegmentHeader(found, bytes.getLong());
    }
}
