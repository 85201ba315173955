package io.holdfast.storage.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file of {@link Batch batches}, each at a multiple of {@link #ALIGNMENT}.
 *
 * <p>The name has the number of the file, the sequence of its first batch, and a random salt. All checksums in the file begin with the salt.
 * So nothing else is taken for a batch: neither what an earlier use of the file has left, nor the data of a client.
 */
final class JournalFile implements Closeable {
    static final int ALIGNMENT = 512;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(16 << 10);

    private static final Pattern NAME = Pattern.compile("([0-9]{10})-([0-9a-f]{16})-([0-9a-f]{16})\\.journal");

    private final long number;
    private final long firstSequence;
    private final long salt;
    private final Path path;
    private final FileChannel channel;
    /** Where the next batch begins. */
    private long end;
    /** Size of the file. */
    private long size;

    private JournalFile(long number, long firstSequence, long salt, Path path) throws IOException {
        this.number = number;
        this.firstSequence = firstSequence;
        this.salt = salt;
        this.path = path;
        this.channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        this.size = channel.size();
    }

    /**
     * Creates a file. Its name is not on disk yet.
     *
     * @param unneeded a file to use for it; null if there is none
     */
    static JournalFile create(Path folder, long number, long firstSequence, long salt, @Nullable Path unneeded)
            throws IOException {
        Path path =
                folder.resolve(String.format(Locale.ROOT, "%010d-%016x-%016x.journal", number, firstSequence, salt));
        if (unneeded != null) {
            Files.move(unneeded, path);
        }
        return new JournalFile(number, firstSequence, salt, path);
    }

    /** Opens an existing file. Returns null if the name is not that of a journal file. */
    static @Nullable JournalFile open(Path path) throws IOException {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                ? new JournalFile(
                        Long.parseLong(name.group(1)),
                        Long.parseUnsignedLong(name.group(2), 16),
                        Long.parseUnsignedLong(name.group(3), 16),
                        path)
                : null;
    }

    long number() {
        return number;
    }

    long firstSequence() {
        return firstSequence;
    }

    long salt() {
        return salt;
    }

    Path path() {
        return path;
    }

    long end() {
        return end;
    }

    /** The next batch follows one that ends here. */
    void endsAt(long position) {
        end = aligned(position);
    }

    static long aligned(long position) {
        return (position + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    long size() {
        return size;
    }

    void write(ByteBuffer bytes, long position) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
        size = Math.max(size, at);
    }

    /** If the file ends before this position, adds so many zeros. */
    void grow(long position, int bytes) throws IOException {
        if (position > size) {
            for (int left = bytes; left > 0; left -= ZEROS.capacity()) {
                write(ZEROS.slice(0, Math.min(left, ZEROS.capacity())), size);
            }
        }
    }

    /** Fills the buffer as far as the file reaches. */
    void read(ByteBuffer to, long position) throws IOException {
        long at = position;
        while (to.hasRemaining()) {
            int count = channel.read(to, at);
            if (count < 0) {
                return;
            }
            at += count;
        }
    }

    void force() throws IOException {
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
