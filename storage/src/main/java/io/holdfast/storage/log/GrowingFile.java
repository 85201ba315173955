package io.holdfast.storage.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file that grows at its end. Its newest bytes may wait in a buffer, where readers find them too. Only bytes that were appended before a
 * {@link #force} are certain to survive a crash or {@link #close}. One thread at a time appends; any thread can read and force.
 */
final class GrowingFile implements Closeable {
    private static final int PIECE_BYTES = 128 << 10;

    private final Path path;
    private final FileChannel channel;
    private volatile long size;
    /** The bytes before this position are in the file, the others in the tail. */
    private volatile long written;

    private @Nullable Tail tail;
    /** Whether the position of the channel is known to be {@link #written}. */
    private boolean isChannelAtEnd;

    private record Tail(ByteBuffer bytes, BufferPool pool) {}

    /** @param size where the next bytes go */
    GrowingFile(Path path, FileChannel channel, long size) {
        this.path = path;
        this.channel = channel;
        this.size = size;
        this.written = size;
    }

    Path path() {
        return path;
    }

    long size() {
        return size;
    }

    /** Appends the parts, and consumes them. If they are small and the pool has a buffer, they are written later. */
    synchronized void append(BufferPool pool, ByteBuffer... parts) throws IOException {
        long bytes = 0;
        for (ByteBuffer part : parts) {
            bytes += part.remaining();
        }
        ByteBuffer room = bytes <= pool.bufferBytes() / 2 ? roomFor(bytes, pool) : null;
        if (room == null) {
            writeAfterTail(parts, bytes);
        } else {
            for (ByteBuffer part : parts) {
                room.put(part);
            }
        }
        size += bytes;
    }

    /** Null if the tail is full, or if there is no buffer for one. */
    private @Nullable ByteBuffer roomFor(long bytes, BufferPool pool) {
        if (tail != null) {
            return tail.bytes.remaining() >= bytes ? tail.bytes : null;
        }
        ByteBuffer taken = channel.isOpen() ? pool.take() : null;
        tail = taken == null ? null : new Tail(taken, pool);
        return taken;
    }

    private synchronized void writeTail() throws IOException {
        if (tail != null) {
            writeAfterTail(new ByteBuffer[0], 0);
        }
    }

    /** Writes the tail and the parts with one system call. */
    private void writeAfterTail(ByteBuffer[] parts, long bytes) throws IOException {
        ByteBuffer[] all = tail == null ? parts : new ByteBuffer[1 + parts.length];
        if (tail != null) {
            all[0] = tail.bytes.duplicate().flip();
            System.arraycopy(parts, 0, all, 1, parts.length);
        }
        if (!isChannelAtEnd) {
            channel.position(written); // a write of several parts cannot name its position
        }
        isChannelAtEnd = false;
        long end = size + bytes;
        long left = end - written;
        while (left > 0) {
            left -= PatientWrite.of(() -> channel.write(all));
        }
        isChannelAtEnd = true;
        written = end;
        dropTail();
    }

    private void dropTail() {
        if (tail != null) {
            tail.pool.giveBack(tail.bytes);
            tail = null;
        }
    }

    /** Returns when everything that was appended so far is on disk. */
    void force() throws IOException {
        writeTail();
        DiskCalls.run(path, () -> channel.force(false));
    }

    /** Fills the buffer with the bytes from this position on. */
    void read(ByteBuffer into, long position) throws IOException {
        int limit = into.limit();
        int fromTail = position + into.remaining() > written ? copyFromTail(into, position) : 0;
        readFully(channel, into.limit(limit - fromTail), position, path);
        into.limit(limit).position(limit);
    }

    /** Fills the end of the buffer with the bytes that are not in the file yet. Returns their number. */
    private synchronized int copyFromTail(ByteBuffer into, long position) {
        long from = Math.max(position, written);
        long end = position + into.remaining();
        if (tail == null || end <= from || end > size) {
            return 0;
        }
        int count = (int) (end - from);
        into.put(into.limit() - count, tail.bytes, (int) (from - written), count);
        return count;
    }

    /** Rewrites bytes in place, so that the next {@link #force} flushes them, too. */
    void writeOnceMore(long from, long to) throws IOException {
        for (long at = from; at < to; at += PIECE_BYTES) {
            ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, to - at));
            read(piece, at);
            writeFully(channel, piece.flip(), at);
        }
    }

    /** Cuts off everything from this position on. The new size is on disk after the next {@link #force}. */
    synchronized void truncate(long end) throws IOException {
        writeTail();
        isChannelAtEnd = false;
        channel.truncate(end);
        size = end;
        written = end;
    }

    /** Reads into the heap in pieces. The JVM copies each of them through other memory, which should stay in a processor's cache. */
    static void readFully(FileChannel channel, ByteBuffer into, long position, Path file) throws IOException {
        long at = position;
        int limit = into.limit();
        while (into.position() < limit) {
            int n;
            try {
                int until = into.isDirect() ? limit : Math.min(limit, into.position() + PIECE_BYTES);
                n = channel.read(into.limit(until), at);
            } catch (IOException e) {
                throw ReadErrors.of(file, e);
            }
            if (n < 0) {
                throw new DamagedLogException(file + " ends at " + at + ", " + into.remaining() + " bytes too early");
            }
            at += n;
        }
    }

    static void writeFully(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            long next = at;
            at += PatientWrite.of(() -> channel.write(bytes, next));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        dropTail();
        channel.close();
    }
}
