package io.holdfast.consensus.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.RelayRow;
import io.holdfast.internal.v1.RelayedCommand;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of the records that have not yet reached the AMQP queues bound to their subjects. Replicated state. Not thread-safe, except for
 * {@link #first}.
 */
public final class RelayTable implements ReplicatedTable {
    public static final TableType<RelayTable> TYPE = new TableType<>(12, RelayTable::new);

    private static final int RANGE_HEAP_BYTES = 90;

    /** Beyond it, the last range grows. It then includes records that their publishers have routed, and queues get these twice. */
    private static final int RANGES_MAX = 100_000;

    /** The first offset of each range, by the offset after it. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private volatile long first;
    private boolean isChanged;

    private RelayTable(ComponentRows rows) throws IOException {
        byte[] stored = rows.get(rows.headKey());
        RelayRow row = stored == null ? RelayRow.getDefaultInstance() : RelayRow.parseFrom(stored);
        for (int i = 0; i < row.getBoundsCount(); i += 2) {
            ranges.put(row.getBounds(i + 1), row.getBounds(i));
        }
        findFirst();
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (isChanged) {
            RelayRow.Builder row = RelayRow.newBuilder();
            ranges.forEach((until, from) -> row.addBounds(from).addBounds(until));
            rows.put(checkpoint, rows.headKey(), ranges.isEmpty() ? null : row.build());
            isChanged = false;
        }
    }

    @Override
    public void batchAppended(BatchHeader batch, long firstOffset, int records) {
        if (batch.getRelay() && records > 0) {
            boolean joinsLast = ranges.containsKey(firstOffset) || ranges.size() == RANGES_MAX;
            long from = joinsLast ? ranges.pollLastEntry().getValue() : firstOffset;
            ranges.put(firstOffset + records, from);
            isChanged = true;
            findFirst();
        }
    }

    @Override
    public @Nullable MessageLite apply(ByteString command, AppliedEntry entry) throws IOException {
        RelayedCommand relayed = RelayedCommand.parseFrom(command);
        forgetBefore(relayed.getBeforeOffset());
        for (int i = 0; i + 1 < relayed.getRestoredBoundsCount(); i += 2) {
            restore(
                    Math.max(entry.logStart(), relayed.getRestoredBounds(i)),
                    Math.min(entry.logEnd(), relayed.getRestoredBounds(i + 1)));
        }
        return null;
    }

    /** A range that overlaps a known one was restored before. */
    private void restore(long from, long until) {
        Map.Entry<Long, Long> next = ranges.higherEntry(from);
        if (from < until && (next == null || next.getValue() >= until) && ranges.size() < RANGES_MAX) {
            ranges.put(until, from);
            isChanged = true;
            findFirst();
        }
    }

    @Override
    public void logTrimmed(long startOffset) {
        forgetBefore(startOffset);
    }

    public void forgetBefore(long offset) {
        if (offset > first) {
            ranges.headMap(offset, true).clear();
            if (!ranges.isEmpty()) {
                ranges.merge(ranges.firstKey(), offset, Math::max);
            }
            isChanged = true;
            findFirst();
        }
    }

    private void findFirst() {
        first = ranges.isEmpty() ? Long.MAX_VALUE : ranges.firstEntry().getValue();
    }

    /** {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return first;
    }

    /** The offset after the last one; 0 if there is none. */
    long end() {
        return ranges.isEmpty() ? 0 : ranges.lastKey();
    }

    /** The first ranges from an offset on. */
    List<OffsetRange> from(long offset, int rangesMax) {
        List<OffsetRange> found = new ArrayList<>();
        for (Map.Entry<Long, Long> range = ranges.higherEntry(offset);
                range != null && found.size() < rangesMax;
                range = ranges.higherEntry(range.getKey())) {
            found.add(new OffsetRange(Math.max(offset, range.getValue()), range.getKey()));
        }
        return found;
    }

    @Override
    public long heapBytes() {
        return (long) ranges.size() * RANGE_HEAP_BYTES;
    }
}
