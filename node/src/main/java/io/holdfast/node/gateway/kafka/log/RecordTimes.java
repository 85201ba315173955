package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import java.util.function.LongUnaryOperator;

/**
 * Finds records by the times that their producers gave them. A log has no index of these times, so a search reads batches, up to a limit.
 * For one search, on a thread that may wait for the disk.
 */
final class RecordTimes {
    /** Most searches end in their first batch. */
    private static final int FIRST_READ_BYTES = 16 << 10;

    private static final int READ_BYTES = 1 << 20;

    private final ReadableLog log;
    private final int bytesMax;
    private long bytesRead;
    private Found found = Found.NONE;

    /** A record and its time in ms. */
    record Found(long offset, long timeMs) {
        static final Found NONE = new Found(-1, -1);
    }

    /** @param bytesMax how much the search may read. It reads at least one batch */
    RecordTimes(ReadableLog log, int bytesMax) {
        this.log = log;
        this.bytesMax = bytesMax;
    }

    /**
     * The first record between two offsets that has this time or a later one. If the search reaches its limit, the result is the first offset
     * that it has not examined: a reader that starts there misses no such record.
     */
    Found firstFrom(long timeMs, long from, long end) {
        long next = from;
        while (next < end && found == Found.NONE) {
            if (bytesRead >= bytesMax) {
                return new Found(next, timeMs);
            }
            next = examine(next, end, timeMs, false);
        }
        return found;
    }

    /**
     * Of the records at the end of the log, the first one with the largest time.
     *
     * @param keeping gives the offset from which on the log has at most so many bytes
     */
    Found newest(LongUnaryOperator keeping, long end) {
        long until = end;
        // The last batch may be larger than the limit, and compaction may have removed the last records.
        for (long bytes = bytesMax; found == Found.NONE && until > log.startOffset(); bytes *= 2) {
            long from = Math.min(keeping.applyAsLong(bytes), until);
            for (long next = from; next < until; ) {
                next = examine(next, until, 0, true);
            }
            until = from;
        }
        return found;
    }

    /**
     * Reads some batches, and looks for records that have a time or a later one.
     *
     * @param wantsNewest whether a newer record replaces one that was found
     * @return the offset at which to continue
     */
    private long examine(long from, long until, long timeMs, boolean wantsNewest) {
        LogSlice slice = log.read(from, until, Math.min(bytesMax, bytesRead == 0 ? FIRST_READ_BYTES : READ_BYTES));
        bytesRead += slice.bytes().remaining();
        int position = slice.bytes().position();
        for (BatchEntry entry : slice.batches()) {
            RecordBatch batch = new RecordBatch(slice.bytes().slice(position, entry.batchBytes()));
            position += entry.batchBytes();
            // Some clients leave the largest time of a batch at -1.
            if (batch.maxTimestampMs() < 0 || replaces(batch.maxTimestampMs(), timeMs, wantsNewest)) {
                batch.forEachStored((int) Math.max(0, from - batch.baseOffset()), (delta, record) -> {
                    long offset = batch.baseOffset() + delta;
                    if (offset >= from && replaces(record.timestampMs(), timeMs, wantsNewest)) {
                        found = new Found(offset, record.timestampMs());
                    }
                });
            }
        }
        return slice.batches().isEmpty() ? until : slice.nextOffset();
    }

    private boolean replaces(long candidateMs, long timeMs, boolean wantsNewest) {
        return candidateMs >= timeMs && (found == Found.NONE || (wantsNewest && candidateMs > found.timeMs()));
    }
}
