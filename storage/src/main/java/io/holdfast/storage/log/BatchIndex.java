package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one segment in offset order: a file of {@link BatchEntry}s of fixed size. They are read from the file, and not kept in
 * memory.
 *
 * <p>Offsets, positions, Raft indexes and append times all grow along the file, so each of them can be looked up. There is no separate time
 * index. Only the apply thread appends. Any thread can read, up to {@link #count}. After a crash the file is cut to the checkpoint's count,
 * and grows again when the Raft log is applied.
 */
final class BatchIndex implements Closeable {
    /** Enough for 1 MiB of batches with 16 KB. Each further read of a cursor has twice as many. */
    private static final int FIRST_READ_ENTRIES = 80;

    private static final int READ_ENTRIES_MAX = 1024;
    /** A search reads its last candidates at once, instead of one for each of its last seven steps. */
    private static final int SEARCH_ENTRIES = 128;
    /** A prime, so that readers with equal steps do not always replace each other's bookmark. */
    private static final int BOOKMARKS = 7;

    private final GrowingFile file;
    /** Where recent reads have ended. Needs no lock: a bookmark is immutable and stays true, and a lost one only costs a search. */
    private final @Nullable Bookmark[] bookmarks = new Bookmark[BOOKMARKS];

    private volatile long count;

    /** An entry, and the ordinal of the next one. */
    private record Bookmark(BatchEntry passed, long ordinal) {}

    private BatchIndex(Path file, FileChannel channel, long count) {
        this.file = new GrowingFile(file, channel, count * BatchEntry.BYTES);
        this.count = count;
    }

    static BatchIndex create(Path file) throws IOException {
        FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        return new BatchIndex(file, channel, 0);
    }

    /** Opens the file with the entries that a checkpoint covers. */
    static BatchIndex open(Path file, long count, Access access) throws IOException {
        return new BatchIndex(file, access.open(file, count * BatchEntry.BYTES), count);
    }

    long count() {
        return count;
    }

    Path file() {
        return file.path();
    }

    void append(BatchEntry entry, WriteBuffers buffers) throws IOException {
        file.append(buffers.indexEntries, entry.encode());
        count++;
    }

    BatchEntry get(long ordinal) throws IOException {
        Objects.checkIndex(ordinal, count);
        return decode(read(ordinal, 1), 0, ordinal);
    }

    private ByteBuffer read(long ordinal, int entries) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(entries * BatchEntry.BYTES);
        file.read(bytes, ordinal * BatchEntry.BYTES);
        return bytes;
    }

    private BatchEntry decode(ByteBuffer bytes, int at, long ordinal) throws DamagedLogException {
        BatchEntry entry = BatchEntry.decode(bytes, at);
        if (entry == null) {
            throw new DamagedLogException(file() + " entry " + ordinal + " does not match its checksum");
        }
        return entry;
    }

    /**
     * A cursor behind which no entry has this offset or a later one. A reader that continues where it has stopped needs no search.
     *
     * @param entriesMax how many entries the caller expects to need at most
     */
    Cursor from(long offset, int entriesMax) throws IOException {
        for (Bookmark mark : bookmarks) {
            if (mark != null && mark.passed.nextOffset() == offset) {
                return new Cursor(mark.ordinal, mark.passed, entriesMax);
            }
        }
        return new Cursor(Math.max(0, lastAtMost(BatchEntry::baseOffset, offset)), null, entriesMax);
    }

    /** Ordinal of the last entry whose key is at most {@code key}, or -1. */
    long lastAtMost(ToLongFunction<BatchEntry> keyOf, long key) throws IOException {
        long low = 0;
        long high = count;
        ByteBuffer rest = null;
        long restFrom = 0;
        while (low < high) {
            if (rest == null && high - low <= SEARCH_ENTRIES) {
                rest = read(low, (int) (high - low));
                restFrom = low;
            }
            long middle = (low + high) >>> 1;
            BatchEntry entry =
                    rest == null ? get(middle) : decode(rest, (int) (middle - restFrom) * BatchEntry.BYTES, middle);
            if (keyOf.applyAsLong(entry) <= key) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    void force() throws IOException {
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Reads entries in their order, many with one call of the system. One thread. */
    final class Cursor {
        private long ordinal;
        private @Nullable BatchEntry passed;
        private int entriesPerRead;
        private ByteBuffer piece = ByteBuffer.allocate(0);
        private int at;

        private Cursor(long ordinal, @Nullable BatchEntry passed, int entriesMax) {
            this.ordinal = ordinal;
            this.passed = passed;
            this.entriesPerRead = Math.min(entriesMax, FIRST_READ_ENTRIES);
        }

        /** The entry at the cursor; null at the end of the index. */
        @Nullable
        BatchEntry peek() throws IOException {
            if (at == piece.limit()) {
                int entries = (int) Math.min(entriesPerRead, count - ordinal);
                if (entries <= 0) {
                    return null;
                }
                piece = read(ordinal, entries);
                at = 0;
                entriesPerRead = Math.min(2 * entriesPerRead, READ_ENTRIES_MAX);
            }
            BatchEntry entry = decode(piece, at, ordinal);
            entry.checkFollows(passed, file());
            return entry;
        }

        /** Moves over the entry that {@link #peek} has returned. */
        void pass(BatchEntry entry) {
            passed = entry;
            ordinal++;
            at += BatchEntry.BYTES;
        }

        /** Notes the place for the read that continues here. */
        void bookmark() {
            if (passed != null) {
                bookmarks[(int) (ordinal % BOOKMARKS)] = new Bookmark(passed, ordinal);
            }
        }
    }
}
