package io.holdfast.consensus.timestamp;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.LogSlice;
import java.util.List;
import java.util.function.LongFunction;

/**
 * The timestamps of a replica's whole log. It indexes records that are older than the {@link TimestampTable} when a search needs them, and
 * keeps that index in memory, so that a repeated search continues. Any thread that may wait for the disk.
 */
public final class ReplicaTimestamps implements ReplicaComponent {
    private static final int READ_BYTES = 1 << 20;

    private final ReadableLog log;
    private final OffloadedSpans offloaded;
    private final LongFunction<List<TimestampSpan>> table;
    private final TimestampSpans scanned = new TimestampSpans();

    /** @param table see {@link TimestampTable#from} */
    public ReplicaTimestamps(ReadableLog log, OffloadedSpans offloaded, LongFunction<List<TimestampSpan>> table) {
        this.offloaded = offloaded;
        this.log = log;
        this.table = table;
    }

    /** The next spans from an offset on, after at most one read of the log. Ask again until they reach the end. */
    public List<TimestampSpan> next(long offset, long end) {
        List<TimestampSpan> local = offset < log.localStart() ? List.of() : nextLocal(offset, end);
        return offset < log.localStart() ? offloaded.spans(offset) : local; // the records can have moved meanwhile
    }

    /** See {@link OffloadedSpans#split}. */
    public List<TimestampSpan> split(TimestampSpan span) {
        return span.from() < log.localStart() ? offloaded.split(span) : List.of(span);
    }

    private List<TimestampSpan> nextLocal(long offset, long end) {
        List<TimestampSpan> stored = table.apply(offset);
        long storedFrom = stored.isEmpty() ? end : stored.get(0).from();
        return storedFrom <= offset ? stored : scan(offset, storedFrom);
    }

    private synchronized List<TimestampSpan> scan(long offset, long until) {
        long start = log.localStart();
        scanned.trim(start);
        long from = Math.max(start, scanned.end());
        if (from <= offset) {
            LogSlice slice = log.read(from, until, READ_BYTES);
            long maxMs = slice.parts().stream()
                    .mapToLong(part -> new RecordBatch(part.bytes()).largestTimestampMs())
                    .max()
                    .orElse(Long.MIN_VALUE);
            scanned.add(
                    new TimestampSpan(from, slice.nextOffset(), slice.bytes().remaining(), maxMs));
        }
        return scanned.from(offset);
    }
}
