package io.holdfast.node.subject.router;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.LogSlice;
import java.util.function.ObjLongConsumer;

/** Reads the records of a local replica one by one. It blocks for the disk. */
public final class ReplicaRecords {
    private static final int READ_BYTES_MAX = 256 << 10;

    private ReplicaRecords() {}

    /**
     * Passes on the first records of a range with their offsets, and returns the offset after them.
     *
     * @throws io.holdfast.consensus.Refusal if they cannot be read
     */
    public static long read(PartitionReplica replica, long from, long until, ObjLongConsumer<LogRecord> reader) {
        return read(replica.log().read(from, until, READ_BYTES_MAX), from, until, reader);
    }

    /** The same for a slice that the caller has read. */
    public static long read(LogSlice slice, long from, long until, ObjLongConsumer<LogRecord> reader) {
        for (LogSlice.Part part : slice.parts()) {
            RecordBatch batch = new RecordBatch(part.bytes());
            long first = Math.max(from, part.entry().baseOffset());
            batch.forEachStored(part.entry().skippedRecords(), (offsetDelta, record) -> {
                long offset = batch.baseOffset() + offsetDelta;
                if (offset >= first && offset < until) {
                    reader.accept(record, offset);
                }
            });
        }
        return Math.min(until, slice.nextOffset());
    }
}
