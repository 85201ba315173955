package io.holdfast.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the batches of a journal at a start, also those in which only the data of entries is damaged. One thread. */
final class JournalBatches {
    private ByteBuffer bytes = ByteBuffer.allocateDirect(1 << 20);

    /**
     * @param bytes from the magic on; valid until the next read
     * @param isIntact if false, the data of some entries does not match their checksums. All other bytes are right
     */
    record Found(ByteBuffer bytes, boolean isIntact) {}

    /** Null if the batch with this sequence is not at this position, or if more than the data of its entries is damaged. */
    @Nullable
    Found read(JournalFile file, long position, long sequence) throws IOException {
        file.read(bytes.clear().limit(Batch.HEADER_BYTES), position);
        int size = bytes.hasRemaining() ? -1 : Batch.sizeAt(bytes, 0, file.size() - position);
        if (size < 0 || Batch.sequenceAt(bytes, 0) != sequence) {
            return null;
        }
        if (bytes.capacity() < size) {
            bytes = ByteBuffer.allocateDirect(size);
        }
        file.read(bytes.clear().limit(size), position);
        if (bytes.flip().limit() < size) {
            return null;
        }
        int error = Batch.checksumAt(bytes, 0) ^ Batch.checksum(file.salt(), bytes);
        return error == 0 || isInEntries(error) ? new Found(bytes, error == 0) : null;
    }

    /** Whether the batch would match its checksum if the data of each entry matched its own. */
    private boolean isInEntries(int error) {
        int rest = error;
        try {
            for (BatchRecords.Parsed parsed : BatchRecords.of(bytes)) {
                if (parsed instanceof BatchRecords.Entry entry) {
                    rest ^= Crc.shift(entry.checksumError(bytes), bytes.limit() - entry.end());
                }
            }
        } catch (IllegalArgumentException damagedRecord) {
            return false;
        }
        return rest == 0;
    }
}
