package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Records the index of the last Raft entry, batch of a journal or update of the state tables that is known to be flushed. If something up
 * to there is missing or unreadable, the log is damaged. The file {@code flushed} beside the log holds the index (8 bytes) and its CRC-32C (4 bytes). It is
 * overwritten in place and not flushed separately. After a power failure it can therefore be some seconds old or missing, but its index is
 * never too high. One thread writes.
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
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) {
            return NONE;
        }
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length != BYTES) {
            return NONE;
        }
        ByteBuffer mark = ByteBuffer.wrap(bytes);
        long index = mark.getLong();
        return mark.getInt() == FrameHeader.crc(mark.slice(0, Long.BYTES)) ? index : NONE;
    }

    /** Has no effect after {@link #close}. */
    public synchronized void set(long flushed) throws IOException {
        if (closed || flushed <= index) {
            return;
        }
        FileChannel to = channel;
        if (to == null) {
            to = FileChannel.open(folder.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channel = to;
        }
        buffer.clear().putLong(flushed);
        buffer.putInt(FrameHeader.crc(buffer.slice(0, Long.BYTES))).flip();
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
