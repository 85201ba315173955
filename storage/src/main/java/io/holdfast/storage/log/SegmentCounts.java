package io.holdfast.storage.log;

import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records of one segment. After a rewrite, and in the copy of a compacted log, only the batches tell which offsets have
 * records. These batches are read once, and the count of each piece stays in memory. Thread-safe.
 */
final class SegmentCounts {
    private static final int PIECE_BYTES = 1 << 20;

    private final Segment segment;

    /** By first offset. */
    private final NavigableMap<Long, Piece> pieces = new ConcurrentSkipListMap<>();

    /** @param removed how many of its offsets were removed when it was read. A further removal makes the count stale */
    private record Piece(long from, long until, long records, long removed) {}

    SegmentCounts(Segment segment) {
        this.segment = segment;
    }

    /** See {@link PartitionLog#count}. */
    RecordCount count(long fromOffset, long untilOffset, long compactedTo, IntPredicate mayRead) throws IOException {
        if (segment.baseOffset() < 0 || segment.baseOffset() >= untilOffset) {
            return RecordCount.NONE;
        }
        long from = Math.max(fromOffset, segment.baseOffset());
        long until = Math.max(from, Math.min(untilOffset, segment.nextOffset()));
        long sparseUntil = segment.name().generation() > 0 ? until : Math.max(from, Math.min(until, compactedTo));
        OffsetSet removed = segment.removed();
        return inPieces(from, sparseUntil, removed, mayRead)
                .plus(RecordCount.exactly(until - sparseUntil - removed.count(sparseUntil, until)));
    }

    private RecordCount inPieces(long from, long until, OffsetSet removed, IntPredicate mayRead) throws IOException {
        RecordCount sum = RecordCount.NONE;
        for (long at = from; at < until; ) {
            Piece known = holding(at);
            long end = Math.min(
                    until, known != null ? known.until : Objects.requireNonNullElse(pieces.higherKey(at), until));
            long gone = removed.count(at, end);
            boolean isPart = known != null && (known.from < at || known.until > end);
            if (known != null && !isPart && known.removed == gone) {
                sum = sum.plus(RecordCount.exactly(known.records));
            } else if (mayRead.test((int) Math.min(PIECE_BYTES, segment.size()))) {
                Piece read = read(at, end, removed);
                if (!isPart) {
                    pieces.put(at, read);
                }
                sum = sum.plus(RecordCount.exactly(read.records));
                end = read.until;
            } else {
                sum = sum.plus(
                        RecordCount.atMost(Math.min(end - at - gone, known == null ? Long.MAX_VALUE : known.records)));
            }
            at = end;
        }
        return sum;
    }

    private @Nullable Piece holding(long offset) {
        Map.Entry<Long, Piece> before = pieces.floorEntry(offset);
        return before != null && before.getValue().until > offset ? before.getValue() : null;
    }

    private Piece read(long from, long limit, OffsetSet removed) throws IOException {
        LogSlice slice = BatchReads.read(segment, from, limit, PIECE_BYTES, removed, ReadMemory.FRESH);
        long until = slice.batches().isEmpty() ? limit : Math.min(limit, slice.nextOffset());
        LongAdder records = new LongAdder();
        for (LogSlice.Part part : slice.parts()) {
            RecordBatch batch = new RecordBatch(part.bytes());
            long base = batch.baseOffset();
            if (part.entry().baseOffset() >= from && part.entry().nextOffset() <= until) {
                records.add(batch.recordCount());
            } else {
                batch.forEachStored(
                        0,
                        delta -> base + delta >= from && base + delta < until,
                        (delta, record) -> records.increment());
            }
        }
        return new Piece(from, until, records.sum(), removed.count(from, until));
    }
}
