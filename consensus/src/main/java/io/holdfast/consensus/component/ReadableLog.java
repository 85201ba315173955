package io.holdfast.consensus.component;

import io.holdfast.consensus.Refusal;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.RecordCount;

/** The records of a replica, as its components see them. Any thread; every failure is a {@link Refusal}. */
public interface ReadableLog {
    /** Reads whole batches from this offset on, up to the exclusive offset {@code untilOffset}. */
    LogSlice read(long offset, long untilOffset, int bytesMax);

    /** The first offset that is not deleted. */
    default long firstOffset() {
        return localStart();
    }

    /** The first offset on the local disk. Earlier records are in the tier, so a read of them can be refused until they are downloaded. */
    long localStart();

    default SkippedOffsets skipped() {
        return SkippedOffsets.NONE;
    }

    /** How many records exist in [from, until). May read from disk. */
    default RecordCount count(long from, long until) {
        return RecordCount.atMost(skipped().used(from, until));
    }

    /** The offset after the last record before this offset that exists, or the start of the log. */
    long recordsEnd(long untilOffset);

    /**
     * Where the log should start if the records before an offset are due for deletion. It keeps a gap that follows the last of them, as a
     * recovery or a copy leaves one: a reader that waits there has missed nothing, so it must not be before the start of the log.
     */
    default long startWithout(long dueOffset) {
        return dueOffset;
    }

    /**
     * Offset of the first record appended at or after this time. The high watermark if there is none. If that record is in the tier, it is
     * the start of its object, so that nothing is downloaded.
     */
    long lowerBoundAt(long timeMs);
}
