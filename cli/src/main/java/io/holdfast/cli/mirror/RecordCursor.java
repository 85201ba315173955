package io.holdfast.cli.mirror;

import io.holdfast.cli.mirror.MirrorSource.Chunk;
import io.holdfast.client.RestoredBatch;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Walks through the records of consecutive chunks. It decodes one batch at a time, and a batch of many records in parts. Not thread-safe. */
final class RecordCursor {
    private static final int DECODED_MAX = 1 << 16;

    private final Deque<RestoredBatch> batches = new ArrayDeque<>();
    private final Deque<Placed> decoded = new ArrayDeque<>();
    private long decodedUntil;
    private long read;

    record Placed(long offset, long appendMs, LogRecord record) {}

    RecordCursor(long from) {
        decodedUntil = from;
        read = from;
    }

    /** Where the next chunk must begin. */
    long read() {
        return read;
    }

    void add(Chunk chunk) {
        batches.addAll(chunk.batches());
        read = chunk.next();
    }

    /** Null if the chunks have no further record. */
    @Nullable
    Placed peek() {
        while (decoded.isEmpty() && !batches.isEmpty()) {
            decode(batches.element());
        }
        return decoded.peek();
    }

    /** Moves past the next record if it has this offset. Null if it has another one. */
    @Nullable
    Placed take(long offset) {
        Placed next = peek();
        return next != null && next.offset == offset ? decoded.remove() : null;
    }

    private void decode(RestoredBatch placed) {
        RecordBatch batch = new RecordBatch(placed.bytes());
        int from = (int) Math.min(batch.offsetCount(), Math.max(0, decodedUntil - placed.firstOffset()));
        int until = batch.recordCount() > DECODED_MAX
                ? Math.min(batch.offsetCount(), from + DECODED_MAX)
                : batch.offsetCount();
        batch.forEachStored(
                from,
                delta -> delta >= from && delta < until,
                (delta, record) ->
                        decoded.add(new Placed(placed.firstOffset() + delta, placed.appendTimeMs(), record)));
        decodedUntil = Math.max(decodedUntil, placed.firstOffset() + until);
        if (until == batch.offsetCount()) {
            batches.remove();
        }
    }
}
