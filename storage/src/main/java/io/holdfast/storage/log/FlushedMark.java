package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Records the index of the last Raft entry, batch of a journal or update of the state tables that is known to be flushed. If something up
 * to there is missing or unreadable, the log is damaged. The file {@code flushed} beside the log holds the index (8 bytes) and its CRC-32C (4 bytes). It is
 * overwritten in place and not flushed separately. After a power failure it can therefore be some seconds old, but its index is
 * never too high. It can also be missing then, unless it was {@linkplain #create created}. One thread writes.
 */
public final class FlushedMark implements Closeable {
    private static final String NAME = "flushed";
    private static final int BYTES = Long.BYTES + Integer.BYTES;
    public static final long NONE = -1;

    private final Path folder;
    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    private @Nullable FileChannel channel;
    private long index = NONE;
    private boolean closed;

    /** @param folder of the log */
    public FlushedMark(Path folder) {
        this.folder = folder;
    }

    /** The stored index; {@link #NONE} if there is none or it is unreadable. */
    public static long read(Path folder) throws IOException {
        return find(folder).orElse(NONE);
    }

    /** The stored index, which can be {@link #NONE}. Empty if the file is missing, damaged or unreadable. */
    public static OptionalLong find(Path folder) throws IOException {
        ByteBuffer mark = ByteBuffer.allocate(BYTES + 1);
        try (FileChannel file = FileChannel.open(fileIn(folder))) {
            return file.read(mark, 0) == BYTES && mark.getInt(Long.BYTES) == Checksums.crc32c(mark.slice(0, Long.BYTES))
                    ? OptionalLong.of(mark.getLong(0))
                    : OptionalLong.empty();
        } catch (IOException e) {
            if (e instanceof NoSuchFileException || ReadErrors.isDamage(e)) {
                return OptionalLong.empty();
            }
            throw e;
        }
    }

    public static Path fileIn(Path folder) {
        return folder.resolve(NAME);
    }

    /** Replaces a missing or damaged file, before any other use. Returns when it is on disk. From then on, a missing file is damage. */
    public synchronized void create(long flushed) throws IOException {
        Files.deleteIfExists(fileIn(folder));
        write(flushed);
        force();
    }

    /** Has no effect after {@link #close}. */
    public synchronized void set(long flushed) throws IOException {
        if (!closed && flushed > index) {
            write(flushed);
        }
    }

    private void write(long flushed) throws IOException {
        FileChannel to = channel;
        if (to == null) {
            to = FileChannel.open(fileIn(folder), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channel = to;
        }
        buffer.clear().putLong(flushed);
        buffer.putInt(Checksums.crc32c(buffer.slice(0, Long.BYTES))).flip();
        to.write(buffer, 0);
        index = flushed;
    }

    /** Returns when the index that was set last is on disk, and the name of its file. */
    public synchronized void force() throws IOException {
        if (channel != null) {
            channel.force(false);
            DurableDirectory.force(folder);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (channel != null) {
            channel.close();
        }
    }
}
