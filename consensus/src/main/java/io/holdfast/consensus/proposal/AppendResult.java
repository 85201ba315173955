package io.holdfast.consensus.proposal;

import org.jspecify.annotations.Nullable;

/**
 * The result of an append that succeeded, or that was a duplicate.
 *
 * @param firstOffset offset of the batch's first record. If some leading records were already stored, the offset of the first new one. For
 *     a scheduled record, its number in the schedule
 * @param dueMs when a scheduled record is due; null for a record in the log
 * @param highWatermark of the replica at the time of the answer; a read up to this offset includes the batch
 */
public record AppendResult(
        long firstOffset,
        int recordCount,
        long appendTimeMs,
        boolean duplicate,
        boolean offsetUnknown,
        int alreadyStored,
        @Nullable Long dueMs,
        long highWatermark) {

    /** The result of this part of a batch together with the next part, which was in the same entry. */
    AppendResult then(AppendResult next) {
        if (duplicate && !next.duplicate) {
            int stored = recordCount + next.alreadyStored;
            return new AppendResult(
                    next.firstOffset, next.recordCount, appendTimeMs, false, false, stored, null, highWatermark);
        }
        boolean isUnknown = offsetUnknown || next.offsetUnknown || next.firstOffset != firstOffset + recordCount;
        return new AppendResult(
                firstOffset,
                recordCount + next.recordCount,
                appendTimeMs,
                duplicate,
                isUnknown,
                alreadyStored,
                null,
                highWatermark);
    }
}
