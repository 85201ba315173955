package io.holdfast.consensus.partition;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.CompactionState;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.LogCheckpoint;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.log.LogSettings;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.OffsetOutOfRangeException;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.log.ReadMemory;
import io.holdfast.storage.log.RecordCount;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The log of a hibernated replica, for readers. It has exactly the content that the last checkpoint describes, and nothing writes to it.
 * The first read that needs the files opens them. Any thread.
 */
final class HibernatedLog implements Closeable {
    private static final int COUNTS_KEPT = 64;

    private final PartitionPaths paths;
    private final LogIdentity identity;
    private final LogSettings settings;
    private final String folder;
    private final long appliedIndex;
    private final LogCheckpoint checkpoint;
    private final CheckpointRows rows;
    private final long rowsGeneration;
    private final CompactionState compaction;
    private final SkippedOffsets skipped;
    private final TrimmedGap trimmedGap;
    private final MirrorState mirror;
    private final long firstOffset;
    private final long stableOffset;
    private final long recordsEnd;
    /** Tables that stay in memory, by table id. Guarded by itself. */
    private final Map<Integer, ReplicatedTable> kept = new HashMap<>();

    /** Metrics ask for the same ranges again and again, which must not keep the files open. */
    private final Map<OffsetRange, RecordCount> counts = new ConcurrentHashMap<>();

    private @Nullable PartitionLog log;
    private long usedNanos;
    private boolean frozen;

    /** @param rows of the replica; they hold no checkpoint if the replica was never opened */
    HibernatedLog(PartitionPaths paths, LogIdentity identity, LogSettings settings, CheckpointRows rows)
            throws IOException {
        PartitionCheckpoint stored = rows.checkpoint();
        this.rows = rows;
        this.paths = paths;
        this.identity = identity;
        this.settings = settings;
        this.folder = stored == null ? PartitionPaths.FIRST_LOG_FOLDER : stored.getLogFolder();
        this.appliedIndex = stored == null ? 0 : stored.getAppliedIndex();
        this.checkpoint = stored == null ? LogCheckpoint.EMPTY : CheckpointRows.toLog(stored);
        this.compaction = stored == null ? CompactionState.getDefaultInstance() : stored.getCompaction();
        this.skipped = stored == null ? SkippedOffsets.NONE : SkippedOffsets.of(stored.getSkippedList());
        this.trimmedGap = stored == null ? TrimmedGap.NONE : TrimmedGap.of(stored);
        this.mirror = stored == null ? MirrorState.getDefaultInstance() : stored.getMirror();
        this.rowsGeneration = stored == null ? 0 : stored.getRowsGeneration();
        this.firstOffset =
                stored != null && stored.hasFirstOffset() ? stored.getFirstOffset() : checkpoint.startOffset();
        this.recordsEnd = stored != null && stored.hasRecordsEnd() ? stored.getRecordsEnd() : checkpoint.nextOffset();
        this.stableOffset =
                stored != null && stored.hasStableOffset() ? stored.getStableOffset() : checkpoint.nextOffset();
    }

    /** Raft index of the last entry that the log includes. */
    long appliedIndex() {
        return appliedIndex;
    }

    long firstOffset() {
        return firstOffset;
    }

    long localStart() {
        return checkpoint.startOffset();
    }

    long nextOffset() {
        return checkpoint.nextOffset();
    }

    long stableOffset() {
        return stableOffset;
    }

    long bytesOnDisk() {
        return checkpoint.bytes();
    }

    LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory)
            throws OffsetOutOfRangeException, IOException {
        if (offset == nextOffset()) { // a reader that waits at the end needs no files
            return LogSlice.empty(offset);
        }
        return open().read(offset, untilOffset, bytesMax, memory);
    }

    long offsetAt(long timeMs) throws IOException {
        return localStart() == nextOffset() ? nextOffset() : open().offsetAt(timeMs);
    }

    long recordsEnd(long untilOffset) throws IOException {
        return untilOffset >= recordsEnd ? recordsEnd : open().recordsEnd(untilOffset);
    }

    long batchesEnd(long untilOffset) throws IOException {
        return open().batchesEnd(untilOffset);
    }

    /** @param range within the log */
    RecordCount count(OffsetRange range, IntPredicate mayRead) throws IOException {
        if (compaction.getCompactedTo() <= range.from()
                && checkpoint.segments().stream().allMatch(one -> one.generation() == 0 && one.removedRanges() == 0)) {
            return RecordCount.exactly(range.until() - range.from());
        }
        RecordCount count = counts.get(range);
        if (count == null || count.isUpperBound()) {
            count = open().count(range.from(), range.until(), compaction.getCompactedTo(), mayRead);
            if (counts.size() >= COUNTS_KEPT) {
                counts.clear();
            }
            counts.put(range, count);
        }
        return count;
    }

    long offsetKeeping(long bytesMax) throws IOException {
        return localStart() == nextOffset() ? nextOffset() : open().offsetKeeping(bytesMax);
    }

    long bytesFrom(long offset) throws IOException {
        return offset >= nextOffset() ? 0 : open().bytesFrom(offset);
    }

    /** How far the log has been compacted. */
    CompactionState compaction() {
        return compaction;
    }

    MirrorState mirror() {
        return mirror;
    }

    TrimmedGap trimmedGap() {
        return trimmedGap;
    }

    SkippedOffsets skipped() {
        return skipped;
    }

    /** The stored rows of a component. */
    ComponentRows rows(TableType<?> type) {
        return rows.of(type, rowsGeneration);
    }

    /** Asks a component's table. The first question loads the table, which then stays in memory. For small tables that are asked often. */
    @SuppressWarnings("unchecked") // the loader of each type creates its table
    <T extends ReplicatedTable> long number(TableType<T> type, ToLongFunction<T> question) throws IOException {
        synchronized (kept) {
            ReplicatedTable table = kept.get(type.id());
            if (table == null) {
                table = type.loader().load(rows(type));
                kept.put(type.id(), table);
            }
            return question.applyAsLong((T) table);
        }
    }

    /** Opens the checkpoint. The caller closes it. */
    synchronized StoredCheckpoint stored() throws IOException {
        if (frozen) {
            throw new IOException("the replica is being opened or closed");
        }
        return StoredCheckpoint.last(paths, identity, rows);
    }

    private synchronized PartitionLog open() throws IOException {
        usedNanos = System.nanoTime();
        PartitionLog open = log;
        if (open == null) {
            if (frozen) {
                throw new IOException("the replica is being opened or closed");
            }
            open = PartitionLog.openToRead(paths.log(folder), identity, settings, checkpoint);
            log = open;
        }
        return open;
    }

    /** Closes the files if no read has used them for this long. */
    synchronized void closeIfUnused(long idleNanos) throws IOException {
        PartitionLog open = log;
        if (open != null && System.nanoTime() - usedNanos > idleNanos) {
            log = null;
            open.close();
        }
    }

    /** Opens no files from now on, because the files that the checkpoint names may be deleted at any time. */
    synchronized void freeze() {
        frozen = true;
    }

    @Override
    public synchronized void close() throws IOException {
        frozen = true;
        PartitionLog open = log;
        if (open != null) {
            open.close();
        }
    }
}
