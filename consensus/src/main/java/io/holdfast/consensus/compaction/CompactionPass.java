package io.holdfast.consensus.compaction;

import io.holdfast.internal.v1.CompactCommand;
import io.holdfast.record.InvalidBatchException;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.OffsetRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the records of a partition that a later record with the same key has superseded. It first reads the new records and collects the
 * last offset of each key. Then it reads the log from the start and reports the superseded records, oldest first, so that it can stop at
 * any point. The method is that of Kafka's log cleaner. Unlike in Kafka, the leader finds the records and the result is replicated. One
 * thread; blocks.
 *
 * <p>Records without a key, and batches that cannot be decoded, stay unchanged.
 */
public final class CompactionPass {
    private static final int READ_BYTES = 1 << 20;
    /** Most ranges in one entry. */
    private static final int RANGES_MAX = 20_000;

    /** Reads like {@link io.holdfast.storage.log.PartitionLog#read}. */
    public interface Source {
        LogSlice read(long offset, long untilOffset, int bytesMax) throws IOException;
    }

    /** Writes entries, one at a time. Fails if an entry cannot be written. */
    public interface Sink {
        void write(CompactCommand command) throws IOException, InterruptedException;
    }

    /**
     * The range of offsets to process.
     *
     * @param start first offset of the log
     * @param compactedTo below this offset, each key has at most one record
     * @param to end offset of the pass, exclusive
     * @param tombstonesMayGoTo below this offset, records without a value may be removed
     */
    public record Scope(long start, long compactedTo, long to, long tombstonesMayGoTo) {
        /** The size of the {@link LastOffsets} for a pass. Each new record can have a key of its own. */
        public long tableBytes(long bytesMax) {
            return Math.min(bytesMax, LastOffsets.bytesFor(to - Math.max(start, compactedTo)));
        }
    }

    private final Source source;
    private final LastOffsets last;
    private final int rangesMax;
    private final List<OffsetRange> removed = new ArrayList<>();
    private long records;

    /** @param last is cleared first */
    public CompactionPass(Source source, LastOffsets last) {
        this(source, last, RANGES_MAX);
    }

    CompactionPass(Source source, LastOffsets last, int rangesMax) {
        this.source = source;
        this.last = last;
        this.rangesMax = rangesMax;
    }

    /** Number of records removed. */
    public long records() {
        return records;
    }

    /** Runs the pass. Blocks. */
    public void run(Scope scope, Sink sink) throws IOException, InterruptedException {
        last.clear();
        records = 0;
        long to = survey(Math.max(scope.start, scope.compactedTo), scope.to);
        long at = scope.start;
        while (at < to) {
            LogSlice slice = source.read(at, to, READ_BYTES);
            forEach(slice, at, to, (offset, record) -> {
                if (isOver(offset, record, scope.tombstonesMayGoTo)) {
                    remove(offset);
                }
            });
            if (removed.size() >= rangesMax) {
                sink.write(Compactions.command(removed).build());
                removed.clear();
            }
            at = next(slice, at);
        }
        sink.write(Compactions.command(removed)
                .setCompactedTo(to)
                .setTombstonesGoneTo(Math.min(scope.tombstonesMayGoTo, to))
                .build());
        removed.clear();
    }

    private static long next(LogSlice slice, long at) throws IOException {
        if (slice.nextOffset() <= at) {
            throw new IOException("the log no longer continues at offset " + at);
        }
        return slice.nextOffset();
    }

    /** Collects the last offsets of keys. Returns the offset at which it stopped. */
    private long survey(long from, long to) throws IOException {
        long[] full = {Long.MAX_VALUE};
        long at = from;
        while (at < to && full[0] == Long.MAX_VALUE) {
            LogSlice slice = source.read(at, to, READ_BYTES);
            forEach(slice, at, to, (offset, record) -> {
                byte[] key = record.key();
                if (key != null && full[0] == Long.MAX_VALUE && !last.put(key, offset)) {
                    full[0] = offset;
                }
            });
            at = next(slice, at);
        }
        return Math.max(from, Math.min(full[0], to));
    }

    private boolean isOver(long offset, LogRecord record, long tombstonesMayGoTo) {
        byte[] key = record.key();
        if (key == null) {
            return false;
        }
        boolean superseded = last.get(key) > offset;
        return superseded || (record.value() == null && offset < tombstonesMayGoTo);
    }

    private void remove(long offset) {
        records++;
        int newest = removed.size() - 1;
        if (newest >= 0 && removed.get(newest).until() == offset) {
            removed.set(newest, new OffsetRange(removed.get(newest).from(), offset + 1));
        } else {
            removed.add(new OffsetRange(offset, offset + 1));
        }
    }

    private interface Visitor {
        void visit(long offset, LogRecord record);
    }

    private static void forEach(LogSlice slice, long from, long until, Visitor visitor) {
        for (LogSlice.Part part : slice.parts()) {
            BatchEntry entry = part.entry();
            RecordBatch batch = new RecordBatch(part.bytes());
            long first = Math.max(from, entry.baseOffset());
            try {
                batch.forEach(RecordBatch.PLAIN_BYTES_MAX, (delta, record) -> {
                    long offset = batch.baseOffset() + delta;
                    if (offset >= first && offset < until) {
                        visitor.visit(offset, record);
                    }
                });
            } catch (InvalidBatchException e) {
                // Keep the batch, whatever it contains.
            }
        }
    }
}
