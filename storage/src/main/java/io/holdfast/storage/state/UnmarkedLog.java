package io.holdfast.storage.state;

import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.state.StateTables.Table;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells damage from a power failure in a write-ahead log of RocksDB, if no mark says what was flushed. Earlier versions write no mark.
 *
 * <p>After a power failure, the first unreadable record lacks a sector: it has zeros there, or the file ends. Also, no flush has ended since
 * that record was written. Only {@link Table#COMPONENTS} has updates without a flush, so an update of another table can only be the last.
 *
 * <p>The log consists of blocks, and no record crosses the end of its block. Numbers are little-endian.
 *
 * <pre>
 * record: masked CRC-32C of type and body (4)  length of the body (2)  type (1)  body
 * update: number (8)  count (4)  changes
 * change: kind (1)  column family (varint)  key, and a second string unless it deletes one row, each after its length (varint)
 * </pre>
 */
final class UnmarkedLog {
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int SECTOR_BYTES = 512;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 6;
    private static final int BODY_AT = 7;
    private static final int CHANGES_AT = BODY_AT + 12;
    private static final int CRC_MASK = 0xa282ead8;
    /** The type of a record whose body is a whole update, and not a piece of one. */
    private static final int WHOLE = 1;
    /** The kind of change that deletes one row. */
    private static final int DELETE = 4;
    /** RocksDB numbers the column families in the order of their creation, after its default one. */
    private static final int UNFLUSHED_FAMILY = Table.COMPONENTS.ordinal() + 1;

    private final Path directory;
    private final Path file;
    private long unreadableAt = -1;
    private boolean followsFlush;

    UnmarkedLog(Path directory, Path file) {
        this.directory = directory;
        this.file = file;
    }

    /** @throws DamagedLogException if a record is unreadable, and a power failure cannot be the cause */
    void check() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            long position = 0;
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                check(ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN), position);
                position += block.length;
            }
        } catch (IOException e) {
            throw StateTables.unreadable(directory, file, e);
        }
    }

    private void check(ByteBuffer block, long position) throws DamagedLogException {
        int at = 0;
        while (at + BODY_AT <= block.limit()) {
            int end = at + BODY_AT + Short.toUnsignedInt(block.getShort(at + LENGTH_AT));
            if (isReadable(block, at, end)) {
                if (followsFlush) {
                    throw damaged();
                }
                followsFlush = unreadableAt >= 0 && isFlushedUpdate(block.slice(at, end - at));
                at = end;
                continue;
            }
            if (unreadableAt < 0) {
                unreadableAt = position + at;
                if (!lacksSector(block, at, end)) {
                    throw damaged();
                }
            }
            at++; // the next record can begin anywhere
        }
    }

    private static boolean isReadable(ByteBuffer block, int at, int end) {
        if (end > block.limit() || block.get(at + TYPE_AT) == 0) {
            return false;
        }
        int crc = Checksums.crc32c(ByteBuffer.wrap(block.array(), at + TYPE_AT, end - at - TYPE_AT));
        return Integer.rotateRight(crc, 15) + CRC_MASK == block.getInt(at);
    }

    private static boolean isFlushedUpdate(ByteBuffer record) {
        if (record.get(TYPE_AT) != WHOLE) {
            return false;
        }
        skip(record, CHANGES_AT);
        while (record.hasRemaining()) {
            int kind = record.get();
            if (varint(record) != UNFLUSHED_FAMILY) {
                return true;
            }
            skip(record, varint(record));
            if (kind != DELETE) {
                skip(record, varint(record));
            }
        }
        return false;
    }

    private static void skip(ByteBuffer bytes, long count) {
        bytes.position((int) Math.min(bytes.limit(), bytes.position() + count));
    }

    private static long varint(ByteBuffer bytes) {
        long value = 0;
        int next = -1;
        for (int shift = 0; next < 0 && shift < Integer.SIZE && bytes.hasRemaining(); shift += 7) {
            next = bytes.get();
            value |= (next & 0x7FL) << shift;
        }
        return value;
    }

    private static boolean lacksSector(ByteBuffer block, int at, int end) {
        int from = at;
        while (from < Math.min(end, block.limit())) {
            int bytes = Math.min(SECTOR_BYTES - from % SECTOR_BYTES, block.limit() - from);
            if (block.slice(from, bytes).equals(ByteBuffer.allocate(bytes))) {
                return true;
            }
            from += bytes;
        }
        return end > block.limit() && end <= BLOCK_BYTES;
    }

    private DamagedLogException damaged() {
        return StateTables.damaged(directory, file.getFileName() + " has an unreadable update at " + unreadableAt);
    }
}
