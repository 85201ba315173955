package io.holdfast.storage.journal;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.zip.CRC32C;

/**
 * Compares the batches that a file had at some moment with their checksums, piece by piece. One thread, which need not be the writer. It
 * opens the file by its name, as a start would. The file may leave the journal meanwhile, so only {@link Journal#damaged} can tell whether a
 * failure is damage.
 */
public final class FileCheck {
    private static final int READ_BYTES = 64 << 10;

    private final JournalFile file;
    private final long end;
    private long position;
    private long sequence;

    FileCheck(JournalFile file) {
        this.file = file;
        this.end = file.end();
        this.sequence = file.firstSequence();
    }

    JournalFile file() {
        return file;
    }

    /** How much there is to check in all. */
    public long bytes() {
        return end;
    }

    public boolean isFileGone() {
        return Files.notExists(file.path());
    }

    /**
     * Checks the next batches, until they have this size.
     *
     * @return their size; 0 at the end
     * @throws DamagedLogException if a start could not read them
     */
    public long next(int bytes) throws IOException {
        long from = position;
        ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
        try (FileChannel channel = FileChannel.open(file.path())) {
            while (position < end && position - from < bytes) {
                position = JournalFile.aligned(check(channel, buffer));
                sequence++;
            }
        } catch (NoSuchFileException e) {
            throw damaged("is missing with its file");
        }
        return position - from;
    }

    /** Returns where the batch ends. */
    private long check(FileChannel channel, ByteBuffer buffer) throws IOException {
        read(channel, buffer, position, Batch.HEADER_BYTES);
        int expected = Batch.checksumAt(buffer, 0);
        int size = Batch.sizeAt(buffer, 0, end - position);
        if (size < 0 || Batch.sequenceAt(buffer, 0) != sequence) {
            throw damaged("has a wrong header");
        }
        long batchEnd = position + size;
        CRC32C crc = Batch.salted(file.salt());
        crc.update(buffer.position(8));
        for (long at = position + Batch.HEADER_BYTES; at < batchEnd; at += READ_BYTES) {
            read(channel, buffer, at, (int) Math.min(READ_BYTES, batchEnd - at));
            crc.update(buffer);
        }
        if ((int) crc.getValue() != expected) {
            throw damaged("does not match its checksum");
        }
        return batchEnd;
    }

    private void read(FileChannel channel, ByteBuffer to, long at, int bytes) throws DamagedLogException {
        to.clear().limit(bytes);
        int count = 0;
        try {
            while (to.hasRemaining() && count >= 0) {
                count = channel.read(to, at + to.position());
            }
        } catch (IOException e) {
            throw damaged("cannot be read: " + e.getMessage());
        }
        if (count < 0) {
            throw damaged("is cut off");
        }
        to.flip();
    }

    private DamagedLogException damaged(String what) {
        return new DamagedLogException("the journal's batch at " + position + " of " + file + " " + what);
    }
}
