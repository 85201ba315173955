package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The batches of one segment in offset order: a file of {@link BatchEntry}s of fixed size. They are read from the file, and not kept in
 * memory.
 *
 * <p>Offsets, positions, Raft indexes and append times all grow along the file, so each of them can be looked up. There is no separate time
 * index. Only the apply thread appends. Any thread can read, up to {@link #count}. After a crash the file is cut to the checkpoint's count,
 * and grows again when the Raft log is applied.
 */
final class BatchIndex implements Closeable {
    private static final int ENTRIES_PER_READ = 64;

    private final GrowingFile file;
    private volatile long count;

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
        return list(ordinal, 1).get(0);
    }

    /** At most {@code max} entries from {@code ordinal} on. Fewer at the end, and none after {@link #count}. */
    List<BatchEntry> list(long ordinal, int max) throws IOException {
        int n = (int) Math.min(Math.min(max, ENTRIES_PER_READ), count - ordinal);
        if (n <= 0) {
            return List.of();
        }
        ByteBuffer bytes = ByteBuffer.allocate(n * BatchEntry.BYTES);
        file.read(bytes, ordinal * BatchEntry.BYTES);
        List<BatchEntry> entries = new ArrayList<>(n);
        for (int i = 0; i < n; i++) {
            bytes.position(i * BatchEntry.BYTES);
            entries.add(BatchEntry.decode(bytes, file() + " entry " + (ordinal + i)));
        }
        return entries;
    }

    /** Ordinal of the last entry whose key is at most {@code key}, or -1. */
    long lastAtMost(ToLongFunction<BatchEntry> keyOf, long key) throws IOException {
        long low = 0;
        long high = count;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (keyOf.applyAsLong(get(middle)) <= key) {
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
}
