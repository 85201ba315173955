package io.holdfast.storage.log;

/**
 * A batch that the state machine has accepted from a frame.
 *
 * @param positionInPayload where it starts in the frame's payload
 * @param recordCount number of records that are new
 * @param skippedRecords number of leading records that an earlier batch already has
 * @param crc CRC32C of its header
 * @param gapBefore number of offsets before it that get no records
 * @param laterMs how much later than that of its entry its append time is
 */
public record AcceptedBatch(
        int positionInPayload,
        int batchBytes,
        int recordCount,
        int skippedRecords,
        int crc,
        int gapBefore,
        long laterMs) {
    /** A batch at the next offset, with the time of its entry. */
    public AcceptedBatch(int positionInPayload, int batchBytes, int recordCount, int skippedRecords, int crc) {
        this(positionInPayload, batchBytes, recordCount, skippedRecords, crc, 0, 0);
    }
}
