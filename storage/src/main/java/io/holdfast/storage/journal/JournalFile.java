package io.holdfast.storage.journal;

import io.holdfast.storage.log.DiskCalls;
import io.holdfast.storage.log.LargeFiles;
import io.holdfast.storage.log.PatientWrite;
import io.holdfast.storage.log.ReadErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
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
    static final int PAGE_BYTES = 4096;
    static final long NEVER = Long.MAX_VALUE;

    private static final SecureRandom SALTS = new SecureRandom();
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
    /** Since when it has the bytes of entries; {@link #NEVER} if it has none. */
    private long usedSinceMs = NEVER;

    private boolean hasGrown;
    private volatile boolean isDamaged;
    /** The last one; null if there was none. */
    private volatile @Nullable String readError;

    private JournalFile(long number, long firstSequence, long salt, Path path) throws IOException {
        this.number = number;
        this.firstSequence = firstSequence;
        this.salt = salt;
        this.path = path;
        this.channel =
                FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        this.size = channel.size();
    }

    /** The name for a new file, with a new salt. */
    static Path newPath(Path folder, long number, long firstSequence) {
        return folder.resolve(
                String.format(Locale.ROOT, "%010d-%016x-%016x.journal", number, firstSequence, SALTS.nextLong()));
    }

    /** Returns 0 if the name is not that of a journal file. */
    static long numberOf(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches() ? Long.parseLong(name.group(1)) : 0;
    }

    /**
     * Opens a file, which is created if it does not exist.
     *
     * @param named its name in the journal
     * @param path where it is
     */
    static JournalFile open(Path named, Path path) throws IOException {
        Matcher name = NAME.matcher(named.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException(named + " is not the name of a journal file");
        }
        return new JournalFile(
                Long.parseLong(name.group(1)),
                Long.parseUnsignedLong(name.group(2), 16),
                Long.parseUnsignedLong(name.group(3), 16),
                path);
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

    /** Whether it has had the bytes of entries for this long. */
    boolean isOlder(long ageMs, long nowMs) {
        if (usedSinceMs == NEVER) {
            return false;
        }
        usedAt(nowMs); // in case the clock was set back
        return nowMs - usedSinceMs >= ageMs;
    }

    boolean isUsed() {
        return usedSinceMs != NEVER;
    }

    void usedAt(long timeMs) {
        usedSinceMs = Math.min(usedSinceMs, timeMs);
    }

    /** Whether a batch has made the file larger. */
    boolean hasGrown() {
        return hasGrown;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    void damaged() {
        isDamaged = true;
    }

    /** Writes the batch with one call, flushes it, and clears it. */
    void append(Batch batch, long sequence) throws IOException {
        ByteBuffer bytes = batch.finish(salt, sequence);
        long batchEnd = end + bytes.limit();
        int restOfPage = (int) (-batchEnd & (PAGE_BYTES - 1));
        if (batchEnd + restOfPage <= size) {
            batch.pad(restOfPage); // to write a part of a page that is not cached, the kernel first reads it
        }
        hasGrown |= batchEnd > size;
        write(bytes, end);
        force();
        endsAt(batchEnd);
        batch.clear();
    }

    void write(ByteBuffer bytes, long position) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            long next = at;
            at += PatientWrite.of(() -> channel.write(bytes, next));
        }
        size = Math.max(size, at);
    }

    /** Removes what follows the last batch, such as the entries of an earlier use. Any thread, when the file is not continued. */
    void cut() throws IOException {
        if (!isDamaged) { // a disk may read it at the next start
            LargeFiles.truncate(channel, end);
        }
    }

    /** Fills the buffer as far as the file reaches. A page that the disk cannot read gives zeros, so it fails as a wrong checksum does. */
    void read(ByteBuffer to, long position) throws IOException {
        long at = position;
        while (to.hasRemaining()) {
            int count = readSome(to, at);
            if (count < 0) {
                return;
            }
            at += count;
        }
    }

    /** The kernel returns the pages before an unreadable one without an error. */
    private int readSome(ByteBuffer to, long position) throws IOException {
        try {
            return channel.read(to, position);
        } catch (IOException e) {
            if (!ReadErrors.isDamage(e)) {
                throw e;
            }
            readError = e.getMessage();
            int count = (int) Math.min(to.remaining(), PAGE_BYTES - position % PAGE_BYTES);
            to.put(new byte[count]);
            return count;
        }
    }

    /** Describes bytes that are missing or do not match their checksum. */
    String damageAt(long position) {
        String error = readError;
        return path + " is damaged at byte " + position + (error == null ? "" : " (" + error + ")");
    }

    void force() throws IOException {
        DiskCalls.run(path, () -> channel.force(false));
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
