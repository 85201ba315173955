package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** Reads records for one call, and counts the work in bytes, so that the call can end in time. One thread. */
final class BoundedReads {
    private static final int SLICE_BYTES = 256 << 10;
    /** The work of decoding a record, besides its bytes. */
    static final int RECORD_WORK = 256;
    /** The work of skipping a record in a batch. */
    private static final int SKIP_WORK = 16;
    /** The work of finding a batch. */
    private static final int READ_WORK = 4 << 10;

    private final ReadableLog log;
    private long workLeft;
    private long stoppedAt;

    BoundedReads(ReadableLog log, long workMax) {
        this.log = log;
        this.workLeft = workMax;
    }

    boolean isSpent() {
        return workLeft <= 0;
    }

    /**
     * Passes records to the receiver until it returns false, or the work is spent. Reads at least one batch.
     *
     * @return the offset at which to continue
     */
    long scan(long from, long until, Predicate<FoundRecord> receiver) {
        long at = from;
        stoppedAt = until;
        do {
            LogSlice slice;
            try {
                slice = slice(at, until, SLICE_BYTES);
            } catch (Refusal e) {
                return progress(from, at, e);
            }
            for (LogSlice.Part part : slice.parts()) {
                decode(part, offset -> offset >= from && offset < stoppedAt, found -> pass(found, receiver));
                if (stoppedAt < until || isSpent()) {
                    return Math.min(stoppedAt, part.entry().nextOffset());
                }
            }
            at = Math.max(at, Math.min(until, slice.nextOffset()));
        } while (at < until);
        return at;
    }

    /** Like {@link #scan}, but reads only the planned offsets. Continues with a scan where the index ends. */
    long follow(ReadPlan plan, long from, long until, Predicate<FoundRecord> receiver) {
        long end = Math.min(until, plan.until());
        long at = Math.min(end, plan.next(from));
        stoppedAt = Long.MAX_VALUE;
        try {
            while (at < end && !isSpent()) {
                long next = batchAt(
                        at,
                        offset -> offset >= from && offset < Math.min(end, stoppedAt) && plan.next(offset) == offset,
                        found -> pass(found, receiver));
                if (stoppedAt <= end) {
                    return stoppedAt;
                }
                at = Math.min(end, plan.next(next));
            }
            return plan.isLast() && at < until && !isSpent() ? scan(at, until, receiver) : at;
        } catch (Refusal e) {
            return progress(from, at, e);
        }
    }

    private void pass(FoundRecord found, Predicate<FoundRecord> receiver) {
        if (!receiver.test(found)) {
            stoppedAt = found.offset() + 1;
        }
    }

    /** A reader gets the records before a failure. Its next call meets the failure. */
    private static long progress(long from, long at, Refusal failure) {
        if (at == from) {
            throw failure;
        }
        return at;
    }

    /**
     * Decodes the wanted records of the batch that has this offset. There are none if the batch was removed.
     *
     * @return the offset after that batch
     */
    long batchAt(long offset, LongPredicate isWanted, Consumer<FoundRecord> receiver) {
        LogSlice slice = slice(offset, offset + 1, 1);
        slice.parts().forEach(part -> decode(part, isWanted, receiver));
        return slice.nextOffset();
    }

    private LogSlice slice(long from, long until, int bytesMax) {
        LogSlice slice = log.read(from, until, bytesMax);
        if (from < until && slice.nextOffset() <= from) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again: this replica is opening or closing its log",
                    Duration.ofMillis(50));
        }
        workLeft -= READ_WORK;
        return slice;
    }

    private void decode(LogSlice.Part part, LongPredicate isWanted, Consumer<FoundRecord> receiver) {
        long[] decoded = {0};
        FoundRecord.forEach(part, isWanted, found -> {
            decoded[0] += found.record().sizeInBytes() + RECORD_WORK;
            receiver.accept(found);
        });
        workLeft -= Math.max(
                decoded[0], part.entry().batchBytes() + (long) part.entry().recordCount() * SKIP_WORK);
    }
}
