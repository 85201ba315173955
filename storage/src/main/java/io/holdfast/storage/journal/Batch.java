package io.holdfast.storage.journal;

import io.holdfast.storage.log.Checksums;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records that reach the disk together: all of them or none. All numbers are big-endian.
 *
 * <pre>
 * batch:    magic (4)  checksum (4)  length of the records (4)  sequence (8)  records
 * record:   kind (1)  group (16)  and
 *   ENTRY     index (8)  term (8)  term of the entry before (8)  is a change of members (1)  length (4)  checksum (4)  data
 *   TRUNCATE  first removed index (8)
 *   RESET     index (8)  term (8)
 *   VOTE      term (8)  length, or -1 for no vote (2)  name
 *   DELETE
 *   ENTRY_WITHOUT_PAYLOAD  as ENTRY
 *   END       index (8)  term (8)
 * </pre>
 *
 * <p>The checksum of a batch includes the salt of the file, and everything after the checksum. Batches count up through all files. One
 * thread.
 */
final class Batch {
    static final int MAGIC = 0x4846_4A31; // "HFJ1"
    static final int HEADER_BYTES = 20;
    /** Between the checksum of an entry and its data. */
    static final int CHECKSUM_BYTES = 4;

    /** Of the record of an entry, without its data. */
    static final int ENTRY_BYTES = 17 + 33;

    private static final int BYTES_KEPT_MAX = 16 << 20;
    private static final int BYTES_MIN = 64 << 10;
    private static final byte[] PAGE_OF_ZEROS = new byte[JournalFile.PAGE_BYTES];

    /** The order defines the numbers in the format. */
    enum Kind {
        ENTRY,
        TRUNCATE,
        RESET,
        VOTE,
        DELETE,
        ENTRY_WITHOUT_PAYLOAD,
        END;

        private static final Kind[] ALL = values();

        static @Nullable Kind of(int number) {
            return number >= 0 && number < ALL.length ? ALL[number] : null;
        }
    }

    private ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES_MIN).position(HEADER_BYTES);

    boolean isEmpty() {
        return bytes.position() == HEADER_BYTES;
    }

    int size() {
        return bytes.position();
    }

    /** Returns the position of the entry's checksum, which its data follows. */
    int entry(
            UUID group,
            long index,
            long term,
            long previousTerm,
            boolean isMembers,
            boolean lacksPayload,
            ByteBuffer data) {
        begin(lacksPayload ? Kind.ENTRY_WITHOUT_PAYLOAD : Kind.ENTRY, group, 33 + data.remaining())
                .putLong(index)
                .putLong(term)
                .putLong(previousTerm)
                .put((byte) (isMembers ? 1 : 0))
                .putInt(data.remaining());
        int position = bytes.position();
        bytes.putInt(Checksums.crc32c(data)).put(data.duplicate());
        return position;
    }

    /** @param position as {@link #entry} has returned it */
    void replaceChecksum(int position, int checksum) {
        bytes.putInt(position, checksum);
    }

    void truncate(UUID group, long from) {
        begin(Kind.TRUNCATE, group, 8).putLong(from);
    }

    void reset(UUID group, long index, long term) {
        begin(Kind.RESET, group, 16).putLong(index).putLong(term);
    }

    void end(UUID group, long index, long term) {
        begin(Kind.END, group, 16).putLong(index).putLong(term);
    }

    void vote(UUID group, long term, @Nullable String votedFor) {
        byte[] name = votedFor == null ? new byte[0] : votedFor.getBytes(StandardCharsets.UTF_8);
        begin(Kind.VOTE, group, 10 + name.length)
                .putLong(term)
                .putShort((short) (votedFor == null ? -1 : name.length))
                .put(name);
    }

    void delete(UUID group) {
        begin(Kind.DELETE, group, 0);
    }

    private ByteBuffer begin(Kind kind, UUID group, int bodyBytes) {
        reserve(17 + bodyBytes);
        return bytes.put((byte) kind.ordinal())
                .putLong(group.getMostSignificantBits())
                .putLong(group.getLeastSignificantBits());
    }

    /** Makes room for records of this size. */
    void reserve(int needed) {
        if (bytes.remaining() < needed) {
            long size = Math.max(2L * bytes.capacity(), (long) bytes.position() + needed);
            bytes = ByteBuffer.allocateDirect((int) Math.min(size, Integer.MAX_VALUE))
                    .put(bytes.flip());
        }
    }

    /** Fills {@code to} with what was written at this position. */
    void copy(int position, ByteBuffer to) {
        to.put(bytes.duplicate().limit(position + to.remaining()).position(position));
    }

    /** Completes the batch. The result is valid until {@link #clear}. */
    ByteBuffer finish(long salt, long sequence) {
        bytes.flip();
        bytes.putInt(0, MAGIC).putInt(8, bytes.limit() - HEADER_BYTES).putLong(12, sequence);
        return bytes.putInt(4, checksum(salt, bytes));
    }

    /** Adds so many zeros after a finished batch, if there is room. */
    void pad(int count) {
        int end = bytes.limit();
        if (count <= bytes.capacity() - end) {
            bytes.limit(end + count).put(end, PAGE_OF_ZEROS, 0, count);
        }
    }

    void clear() {
        if (bytes.capacity() > BYTES_KEPT_MAX) {
            bytes = ByteBuffer.allocateDirect(BYTES_MIN);
        }
        bytes.clear().position(HEADER_BYTES);
    }

    /**
     * The size of the batch whose header is at this position; negative if that is no header.
     *
     * @param bytesMax the size that it cannot exceed
     */
    static int sizeAt(ByteBuffer bytes, int position, long bytesMax) {
        long size = HEADER_BYTES + Integer.toUnsignedLong(bytes.getInt(position + 8));
        return bytes.getInt(position) == MAGIC && size <= Math.min(bytesMax, Integer.MAX_VALUE) ? (int) size : -1;
    }

    static int checksumAt(ByteBuffer bytes, int position) {
        return bytes.getInt(position + 4);
    }

    static long sequenceAt(ByteBuffer bytes, int position) {
        return bytes.getLong(position + 12);
    }

    /** @param batch from its magic on */
    static int checksum(long salt, ByteBuffer batch) {
        CRC32C crc = salted(salt);
        crc.update(batch.duplicate().position(batch.position() + 8));
        return (int) crc.getValue();
    }

    /** The beginning of the checksum of a batch. */
    static CRC32C salted(long salt) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(8).putLong(0, salt));
        return crc;
    }
}
