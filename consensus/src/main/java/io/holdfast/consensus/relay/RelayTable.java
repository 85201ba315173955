package io.holdfast.consensus.relay;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.internal.v1.RelayRow;
import io.holdfast.internal.v1.RelayedCommand;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of the records that have not yet reached the AMQP queues bound to their subjects, and how far each queue has got. Replicated
 * state. Not thread-safe, except for {@link #first} and {@link #size}.
 */
public final class RelayTable implements ReplicatedTable {
    public static final TableType<RelayTable> TYPE = new TableType<>(12, RelayTable::new);

    private static final int RANGE_HEAP_BYTES = 100;
    private static final int ROUTE_HEAP_BYTES = 500;

    /**
     * Beyond it, the last range grows. It then includes records that their publishers have routed, and queues get these twice. Only leaders
     * of an older version come so far: see {@link ReplicaRelay#checkRoom}.
     */
    private static final int RANGES_MAX = 100_000;

    /** By the offset after each. */
    private final NavigableMap<Long, RelayRange> ranges = new TreeMap<>();

    private RelayProgress progress;
    private List<RemovedRoute> restoredRoutes;

    private volatile long first;
    private volatile int size;
    private boolean isChanged;

    RelayTable(RelayRow row) {
        RelayRange.of(row).forEach(range -> ranges.put(range.until(), range));
        progress = row.getProgress();
        restoredRoutes = row.getRestoredRoutesList();
        count();
    }

    private RelayTable(ComponentRows rows) throws IOException {
        this(RelayRow.parseFrom(Objects.requireNonNullElse(rows.get(rows.headKey()), new byte[0])));
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (isChanged) {
            RelayRow row = toRow();
            rows.put(checkpoint, rows.headKey(), row.getSerializedSize() == 0 ? null : row);
            isChanged = false;
        }
    }

    RelayRow toRow() {
        RelayRow.Builder row = RelayRange.toRow(ranges.values()).addAllRestoredRoutes(restoredRoutes);
        return (progress.getSerializedSize() == 0 ? row : row.setProgress(progress)).build();
    }

    @Override
    public void batchAppended(BatchHeader batch, long firstOffset, int records) {
        if (!batch.getRelay() || records == 0) {
            return;
        }
        RelayRange added = new RelayRange(firstOffset, firstOffset + records, batch.getRelayTerms());
        RelayRange last = ranges.isEmpty() ? null : ranges.lastEntry().getValue();
        boolean isAlike = last != null && last.terms().equals(added.terms());
        if (last != null && (size == RANGES_MAX || (isAlike && last.until() == firstOffset))) {
            ranges.remove(last.until());
            added = new RelayRange(last.from(), added.until(), last.terms());
        } else if (last != null && isAlike) { // to share the memory of the terms
            added = new RelayRange(firstOffset, added.until(), last.terms());
        }
        ranges.put(added.until(), added);
        changed();
    }

    @Override
    public @Nullable MessageLite apply(ByteString command, AppliedEntry entry) throws IOException {
        apply(RelayedCommand.parseFrom(command), entry.localStart(), entry.logEnd());
        return null;
    }

    void apply(RelayedCommand command, long logStart, long logEnd) {
        RelayRow restored = command.hasRestored()
                ? command.getRestored()
                : RelayRow.newBuilder()
                        .addAllBounds(command.getRestoredBoundsList())
                        .build();
        if (restored.hasProgress()) { // the first part, also of a restore that is repeated
            progress = restored.getProgress();
            forgetUnusedRoutes();
        } else if (!command.hasRestored()) {
            progress = command.getProgress();
        }
        if (restored.getRestoredRoutesCount() > 0) {
            restoredRoutes = ImmutableList.copyOf(Iterables.concat(restoredRoutes, restored.getRestoredRoutesList()));
        }
        forgetBefore(command.getBeforeOffset());
        RelayRange.of(restored).forEach(range -> restore(range.within(logStart, logEnd)));
        changed();
    }

    /** A range that overlaps a known one was restored before. */
    private void restore(RelayRange range) {
        Map.Entry<Long, RelayRange> next = ranges.higherEntry(range.from());
        if (range.from() < range.until()
                && (next == null || next.getValue().from() >= range.until())
                && ranges.size() < RANGES_MAX) {
            ranges.put(range.until(), range);
        }
    }

    @Override
    public void logTrimmed(long startOffset) {
        forgetBefore(startOffset);
    }

    public void forgetBefore(long offset) {
        if (offset <= first) {
            return;
        }
        ranges.headMap(offset, true).clear();
        if (ranges.isEmpty()) {
            progress = RelayProgress.getDefaultInstance();
        } else {
            ranges.put(ranges.firstKey(), ranges.firstEntry().getValue().within(offset, Long.MAX_VALUE));
        }
        forgetUnusedRoutes();
        changed();
    }

    private void forgetUnusedRoutes() {
        if (!restoredRoutes.isEmpty()
                && ranges.values().stream().allMatch(range -> range.terms().getRestoredRoutes() == 0)) {
            restoredRoutes = List.of();
        }
    }

    private void changed() {
        isChanged = true;
        count();
    }

    private void count() {
        first = ranges.isEmpty()
                ? Long.MAX_VALUE
                : ranges.firstEntry().getValue().from();
        size = ranges.size();
    }

    /** {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return first;
    }

    /** The number of ranges. */
    long size() {
        return size;
    }

    /** The offset after the last one; 0 if there is none. */
    long end() {
        return ranges.isEmpty() ? 0 : ranges.lastKey();
    }

    /** The first ranges from an offset on. */
    List<RelayRange> from(long offset, int rangesMax) {
        List<RelayRange> found = new ArrayList<>();
        for (RelayRange range : Iterables.limit(ranges.tailMap(offset, false).values(), rangesMax)) {
            found.add(range.within(offset, Long.MAX_VALUE));
        }
        return found;
    }

    RelayProgress progress() {
        return progress;
    }

    List<RemovedRoute> restoredRoutes() {
        return restoredRoutes;
    }

    OptionalLong routesVersion() {
        return ranges.values().stream()
                .mapToLong(range -> range.terms().getRoutesVersion())
                .min();
    }

    @Override
    public long heapBytes() {
        return (long) ranges.size() * RANGE_HEAP_BYTES + (long) restoredRoutes.size() * ROUTE_HEAP_BYTES;
    }
}
