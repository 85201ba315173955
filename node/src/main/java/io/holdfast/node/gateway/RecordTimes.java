package io.holdfast.node.gateway;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.LogSlice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by the times that their producers gave them. A log has no index of these times, so a search reads batches, up to a limit.
 * It decodes only batches whose header has a fitting time, or none: some clients write -1 there. For one search, on a thread that may wait
 * for the disk.
 */
final class RecordTimes {
    /** Most searches end in their first batch. */
    private static final int FIRST_READ_BYTES = 16 << 10;

    private static final int READ_BYTES = 1 << 20;
    /** What a decoded record counts besides its key, value and headers. */
    private static final int RECORD_BYTES = 32;

    private final ReadableLog log;
    private final int bytesMax;
    private final Runnable beforeRead;
    private final Deque<RecordBatch> unexamined = new ArrayDeque<>();
    /** Bytes that were examined, and bytes that were decoded. */
    private long bytesSpent;

    /**
     * @param bytesMax how much the search may read and decode. It examines at least one batch
     * @param beforeRead ends the search by throwing an exception
     */
    RecordTimes(ReadableLog log, int bytesMax, Runnable beforeRead) {
        this.beforeRead = beforeRead;
        this.log = log;
        this.bytesMax = bytesMax;
    }

    /**
     * The first record between two offsets that has this time or a later one. If the search reaches its limit, the result is the first offset
     * that it has not examined: a reader that starts there misses no such record.
     */
    TimedOffset firstFrom(long timeMs, long from, long end) {
        for (RecordBatch batch = next(from, end); batch != null; batch = next(after(batch), end)) {
            if (batch.maxTimestampMs() < 0 || batch.maxTimestampMs() >= timeMs) {
                for (TimedOffset record : decode(batch, from)) {
                    if (record.timeMs() >= timeMs) {
                        return record;
                    }
                }
            }
            if (bytesSpent >= bytesMax && after(batch) < end) {
                return new TimedOffset(after(batch), timeMs);
            }
        }
        return TimedOffset.NONE;
    }

    /**
     * Of the records at the end of the log, the first one with the largest time.
     *
     * @param keeping gives the offset from which on the log has at most so many bytes
     */
    TimedOffset newest(LongUnaryOperator keeping, long end) {
        // The last batch may be larger than the limit, and compaction may have removed the last records.
        for (long bytes = bytesMax; ; bytes *= 2) {
            long from = Math.min(keeping.applyAsLong(bytes), end);
            RecordBatch newest = newestBatch(from, end);
            if (newest != null) {
                return newestRecord(newest, from);
            }
            if (from <= log.startOffset()) {
                return TimedOffset.NONE;
            }
        }
    }

    /** If no header has a time, this is the last batch. */
    private @Nullable RecordBatch newestBatch(long from, long end) {
        RecordBatch newest = null;
        long newestMs = -1;
        for (RecordBatch batch = next(from, end); batch != null; batch = next(after(batch), end)) {
            boolean isTrimmed = batch.baseOffset() < from;
            long timeMs = isTrimmed ? newestRecord(batch, from).timeMs() : batch.maxTimestampMs();
            if (timeMs > newestMs || newestMs < 0) {
                newest = batch;
                newestMs = timeMs;
            }
        }
        return newest;
    }

    private TimedOffset newestRecord(RecordBatch batch, long from) {
        TimedOffset newest = TimedOffset.NONE;
        for (TimedOffset record : decode(batch, from)) {
            newest = record.timeMs() > newest.timeMs() ? record : newest;
        }
        return newest;
    }

    /** The next batch, which has this offset or later ones; null at the end. */
    private @Nullable RecordBatch next(long offset, long end) {
        if (unexamined.isEmpty() && offset < end) {
            beforeRead.run();
            LogSlice slice = log.read(offset, end, Math.min(bytesMax, bytesSpent == 0 ? FIRST_READ_BYTES : READ_BYTES));
            slice.parts().forEach(part -> unexamined.add(new RecordBatch(part.bytes())));
        }
        RecordBatch batch = unexamined.poll();
        bytesSpent += batch == null ? 0 : batch.sizeInBytes();
        return batch;
    }

    private static long after(RecordBatch batch) {
        return batch.baseOffset() + batch.offsetCount();
    }

    /** The records of a batch from an offset on. */
    private List<TimedOffset> decode(RecordBatch batch, long from) {
        List<TimedOffset> records = new ArrayList<>();
        batch.forEachStored((int) Math.max(0, from - batch.baseOffset()), (delta, record) -> {
            bytesSpent += RECORD_BYTES + record.sizeInBytes();
            if (batch.baseOffset() + delta >= from) {
                records.add(new TimedOffset(batch.baseOffset() + delta, record.timestampMs()));
            }
        });
        return records;
    }
}
