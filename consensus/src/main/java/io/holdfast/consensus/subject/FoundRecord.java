package io.holdfast.consensus.subject;

import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** A record and its place in the log. */
public record FoundRecord(long offset, long appendMs, LogRecord record) {
    /** Decodes those records of a stored batch whose offsets are wanted. */
    static void forEach(LogSlice.Part part, LongPredicate isWanted, Consumer<FoundRecord> receiver) {
        BatchEntry entry = part.entry();
        RecordBatch batch = new RecordBatch(part.bytes());
        long base = batch.baseOffset();
        batch.forEachStored(
                entry.skippedRecords(),
                delta -> base + delta >= entry.baseOffset() && isWanted.test(base + delta),
                (delta, record) -> receiver.accept(new FoundRecord(base + delta, entry.appendMs(), record)));
    }
}
