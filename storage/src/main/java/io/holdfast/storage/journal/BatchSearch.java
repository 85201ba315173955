package io.holdfast.storage.journal;

import static io.holdfast.storage.journal.JournalFile.ALIGNMENT;

import io.holdfast.storage.log.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next intact batch of a file after an unreadable one. The values of records can look like the headers of long batches. So a
 * header is checked with the checksums of the file's beginnings, and the work depends only on the size of the file. One thread.
 */
final class BatchSearch {
    private static final int READ_BYTES = 256 << 10;
    /** The checksum of a batch covers its bytes from here on. */
    private static final int COVERED_FROM = 8;

    private final JournalFile file;
    private final ByteBuffer part = ByteBuffer.allocate(ALIGNMENT);
    /** Of the bytes before each multiple of the alignment. Null until a header needs them. */
    private int @Nullable [] checksums;

    record Place(long position, long sequence) {}

    BatchSearch(JournalFile file) {
        this.file = file;
    }

    /**
     * Null if no batch follows.
     *
     * @param unreadable where the unreadable batch should be
     * @param sequenceEnd batches from this one on are not in the file
     */
    @Nullable
    Place after(Place unreadable, long sequenceEnd) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        for (long from = unreadable.position + ALIGNMENT; from < file.size(); from += READ_BYTES) {
            file.read(bytes.clear(), from);
            for (int at = 0; at + Batch.HEADER_BYTES <= bytes.position(); at += ALIGNMENT) {
                long position = from + at;
                int size = Batch.sizeAt(bytes, at, file.size() - position);
                long sequence = Batch.sequenceAt(bytes, at);
                if (size >= 0
                        && sequence > unreadable.sequence
                        && sequence < sequenceEnd
                        && Batch.checksumAt(bytes, at) == checksumOfBatch(position, size)) {
                    return new Place(position, sequence);
                }
            }
        }
        return null;
    }

    private int checksumOfBatch(long position, int size) throws IOException {
        int salt = (int) Batch.salted(file.salt()).getValue();
        int before = checksumBefore(position + COVERED_FROM);
        return Crc.shift(salt ^ before, size - COVERED_FROM) ^ checksumBefore(position + size);
    }

    private int checksumBefore(long position) throws IOException {
        int rest = (int) (position % ALIGNMENT);
        file.read(part.clear().limit(rest), position - rest);
        return Crc.shift(checksums()[(int) (position / ALIGNMENT)], rest) ^ Checksums.crc32c(part.flip());
    }

    private int[] checksums() throws IOException {
        if (checksums == null) {
            int[] all = new int[(int) (file.size() / ALIGNMENT) + 1];
            CRC32C crc = new CRC32C();
            ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
            for (long from = 0; from < file.size(); from += READ_BYTES) {
                file.read(bytes.clear(), from);
                for (int end = ALIGNMENT; end <= bytes.position(); end += ALIGNMENT) {
                    crc.update(bytes.array(), end - ALIGNMENT, ALIGNMENT);
                    all[(int) ((from + end) / ALIGNMENT)] = (int) crc.getValue();
                }
            }
            checksums = all;
        }
        return checksums;
    }
}
