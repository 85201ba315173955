package io.holdfast.storage.log;

import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Checks stored bytes and adds the fields that the log assigns, to get a batch for readers. */
final class BatchStamp {
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;

    private BatchStamp() {}

    static void checkAndStamp(ByteBuffer batch, BatchEntry entry, Segment segment) throws DamagedLogException {
        check(batch, entry, segment.file());
        RecordBatch.stamp(batch, entry.baseOffset() - entry.skippedRecords(), entry.term());
    }

    /** Also checks the fields that the checksum does not cover and that readers get as they are stored: length, format and checksum. */
    static void check(ByteBuffer batch, BatchEntry entry, Path file) throws DamagedLogException {
        if (RecordBatch.computeCrc(batch) != entry.batchCrc()
                || RecordBatch.sizeAt(batch) != entry.batchBytes()
                || batch.get(batch.position() + MAGIC_AT) != RecordBatch.MAGIC
                || batch.getInt(batch.position() + CRC_AT) != entry.batchCrc()) {
            throw new DamagedLogException(file + " at " + entry.position() + ": batch of offset " + entry.baseOffset()
                    + " does not match its checksum");
        }
    }
}
