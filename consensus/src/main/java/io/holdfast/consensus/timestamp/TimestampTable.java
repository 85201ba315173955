package io.holdfast.consensus.timestamp;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.TimestampIndexRow;
import io.holdfast.internal.v1.TimestampSpanRow;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.List;

/**
 * The index of a partition's timestamps, from the first batch of feature level 3 to the end of the log. Replicated state: only the apply
 * thread changes it, and checkpoints store it. Not thread-safe.
 */
public final class TimestampTable implements ReplicatedTable {
    public static final TableType<TimestampTable> TYPE = new TableType<>(10, TimestampTable::new);

    private final TimestampSpans spans = new TimestampSpans();
    private boolean isDirty;

    private TimestampTable(ComponentRows rows) throws IOException {
        byte[] row = rows.get(rows.headKey());
        if (row != null) {
            for (TimestampSpanRow span : TimestampIndexRow.parseFrom(row).getSpansList()) {
                spans.add(new TimestampSpan(
                        span.getFromOffset(), span.getUntilOffset(), span.getBytes(), span.getMaxMs()));
            }
        }
    }

    @Override
    public void batchAppended(BatchHeader batch, long firstOffset, int records) {
        if (batch.hasIndexedTimestampMs() || !spans.isEmpty()) {
            spans.add(new TimestampSpan(firstOffset, firstOffset + records, batch.getSize(), maxMs(batch)));
            isDirty = true;
        }
    }

    /** Only a header that a node has written is reliable, as that of a scheduled record. */
    private static long maxMs(BatchHeader batch) {
        if (batch.hasIndexedTimestampMs()) {
            return batch.getIndexedTimestampMs();
        }
        return batch.hasDue() ? batch.getMaxTimestampMs() : Long.MAX_VALUE;
    }

    @Override
    public void logTrimmed(long startOffset) {
        isDirty |= spans.trim(startOffset);
    }

    /** The spans that have this offset or later ones. */
    public List<TimestampSpan> from(long offset) {
        return spans.from(offset);
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (!isDirty) {
            return;
        }
        TimestampIndexRow.Builder row = TimestampIndexRow.newBuilder();
        for (TimestampSpan span : spans.from(0)) {
            row.addSpansBuilder()
                    .setFromOffset(span.from())
                    .setUntilOffset(span.until())
                    .setBytes(span.bytes())
                    .setMaxMs(span.maxMs());
        }
        rows.put(checkpoint, rows.headKey(), spans.isEmpty() ? null : row.build());
        isDirty = false;
    }

    @Override
    public long heapBytes() {
        return spans.heapBytes();
    }
}
