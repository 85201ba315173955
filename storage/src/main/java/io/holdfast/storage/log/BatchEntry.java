package io.holdfast.storage.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * One line of a batch index: a batch whose records exist, and where its bytes are. 64 bytes, big-endian
 * (docs/formats/segment.md).
 *
 * <pre>
 *  0  uint64  base offset: offset of the first new record
 *  8  uint32  number of new records, including those that were removed since
 * 12  uint32  leading records of the batch that an earlier batch already has
 * 16  uint64  position of the batch in the segment
 * 24  uint32  bytes of the batch
 * 28  uint32  CRC32C out of the batch's own header
 * 32  uint64  Raft index
 * 40  uint64  Raft term
 * 48  int64   append time, ms; never decreases along the log
 * 56  uint32  bytes between the end of the batch and the end of its frame
 * 60  uint32  CRC32C of bytes 0 to 59
 * </pre>
 */
public record BatchEntry(
        long baseOffset,
        int recordCount,
        int skippedRecords,
        long position,
        int batchBytes,
        int batchCrc,
        long raftIndex,
        long term,
        long appendMs,
        int bytesToFrameEnd) {
    static final int BYTES = 64;
    private static final int CRC_AT = 60;

    /** The same records, or those that are left, with other bytes. */
    BatchEntry with(int bytes, int crc) {
        return at(position, bytes, crc);
    }

    /** The same batch at another position, at the end of a frame of its own. */
    BatchEntry at(long newPosition, int bytes, int crc) {
        return new BatchEntry(
                baseOffset, recordCount, skippedRecords, newPosition, bytes, crc, raftIndex, term, appendMs, 0);
    }

    /** Position of the frame after the one that holds this batch. */
    long frameEnd() {
        return position + batchBytes + bytesToFrameEnd;
    }

    /** Offset after the last record. */
    public long nextOffset() {
        return baseOffset + recordCount;
    }

    /** An entry that was written to the wrong place of its index matches its checksum, and would hide the records of another. */
    void checkFollows(@Nullable BatchEntry before, Path index) throws DamagedLogException {
        if (before != null && (baseOffset < before.nextOffset() || position <= before.position)) {
            throw new DamagedLogException(index + " has offset " + baseOffset + " after offset " + before.baseOffset);
        }
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        out.putLong(baseOffset).putInt(recordCount).putInt(skippedRecords);
        out.putLong(position).putInt(batchBytes).putInt(batchCrc);
        out.putLong(raftIndex).putLong(term).putLong(appendMs).putInt(bytesToFrameEnd);
        out.putInt(Checksums.crc32c(out.duplicate().flip()));
        return out.flip();
    }

    /** Decodes the entry at a position of the buffer. Null if it does not match its checksum. */
    static @Nullable BatchEntry decode(ByteBuffer in, int at) {
        if (Checksums.crc32c(in.slice(at, CRC_AT)) != in.getInt(at + CRC_AT)) {
            return null;
        }
        return new BatchEntry(
                in.getLong(at),
                in.getInt(at + 8),
                in.getInt(at + 12),
                in.getLong(at + 16),
                in.getInt(at + 24),
                in.getInt(at + 28),
                in.getLong(at + 32),
                in.getLong(at + 40),
                in.getLong(at + 48),
                in.getInt(at + 56));
    }
}
