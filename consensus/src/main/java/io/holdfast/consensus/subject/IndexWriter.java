package io.holdfast.consensus.subject;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the subject index of one replica up to date. It indexes only records below the stable offset, which never change. When retention or
 * compaction has removed half of what is indexed, it builds the other generation from the log, and then drops the old one. One thread.
 */
final class IndexWriter {
    static final Duration BETWEEN_REBUILDS = Duration.ofMinutes(1);
    /** After a crash, a replica needs time to apply the entries that are indexed already. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int STEP_RECORDS = 32_768;
    private static final int STEP_BYTES = 8 << 20;
    private static final int SLICE_BYTES = 1 << 20;

    private final DerivedTable table;
    private final GroupId group;
    private final IndexSource source;
    private final long createdNanos;
    private long rebuiltNanos;
    /** Null until the stored rows are known to belong to this log. */
    private @Nullable IndexCoverage serving;

    private @Nullable IndexCoverage building;

    IndexWriter(DerivedTable table, GroupId group, IndexSource source, long nowNanos) {
        this.table = table;
        this.group = group;
        this.source = source;
        this.createdNanos = nowNanos;
        this.rebuiltNanos = nowNanos;
    }

    /** Whether readers may use the rows. */
    boolean isVerified() {
        return serving != null;
    }

    long indexedUntil() {
        return serving == null ? 0 : serving.until();
    }

    /**
     * Does a bounded part of the work.
     *
     * @param mayGrow false if the disk is nearly full
     * @return whether more work waits
     */
    boolean step(long nowNanos, boolean mayGrow) throws IOException {
        IndexCoverage before = serving == null ? verified(nowNanos) : serving;
        if (before == null) {
            return false;
        }
        long stable = source.stableOffset();
        IndexCoverage current = mayGrow ? extended(before, stable, true) : before;
        serving = current;
        boolean isBehind = current.until() > before.until() && current.until() < stable;
        return rebuild(current, nowNanos, mayGrow) || isBehind;
    }

    /** The stored coverage, or an empty one if its rows are of another log. Null if that is not known yet. */
    private @Nullable IndexCoverage verified(long nowNanos) throws IOException {
        IndexCoverage stored;
        try (IndexView view = IndexView.of(table, group)) {
            stored = view.coverage();
        }
        boolean isAhead = stored.until() > source.stableOffset();
        if (isAhead && nowNanos - createdNanos < PATIENCE.toNanos()) {
            return null;
        }
        if (!isAhead && hasLastRecord(stored)) {
            table.deletePrefix(IndexRows.prefix(group, stored.otherGeneration()));
            return stored;
        }
        table.deletePrefix(group.bytes());
        return IndexCoverage.empty(1, source.startOffset());
    }

    private boolean hasLastRecord(IndexCoverage stored) throws IOException {
        return stored.lastOffset() >= 0
                && source.look(stored.lastOffset(), stored.lastOffset() + 1, 1).batches().stream()
                        .anyMatch(batch -> batch.appendMs() == stored.lastAppendMs());
    }

    private boolean rebuild(IndexCoverage current, long nowNanos, boolean mayGrow) throws IOException {
        IndexCoverage before = building;
        if (before == null) {
            if (nowNanos - rebuiltNanos < BETWEEN_REBUILDS.toNanos() || !isMostlyRemoved(current)) {
                return false;
            }
            table.deletePrefix(IndexRows.prefix(group, current.otherGeneration()));
            before = IndexCoverage.empty(current.otherGeneration(), source.startOffset());
        }
        IndexCoverage next = mayGrow ? extended(before, current.until(), false) : before;
        building = next;
        if (next.until() < current.until()) {
            return next.until() > before.until();
        }
        table.write(new DerivedTable.Update().put(IndexRows.coverageKey(group), next.encode()));
        serving = next;
        building = null;
        rebuiltNanos = nowNanos;
        table.deletePrefix(IndexRows.prefix(group, current.generation()));
        return false;
    }

    private boolean isMostlyRemoved(IndexCoverage current) {
        long start = source.startOffset();
        return current.lastOffset() >= 0
                && ((start > current.oldest() && start - current.oldest() >= current.until() - start)
                        || current.batchBytes() > 2 * source.bytesOnDisk());
    }

    /** Indexes the next records, in one update. */
    private IndexCoverage extended(IndexCoverage covered, long until, boolean isServing) throws IOException {
        Records found = new Records(covered);
        long at = covered.until();
        while (at < until && found.count < STEP_RECORDS && found.batchBytes < STEP_BYTES) {
            long next = found.add(source.look(at, until, SLICE_BYTES), at, until);
            if (next <= at) {
                break; // the log is being opened, closed or replaced
            }
            at = next;
        }
        if (at == covered.until()) {
            return covered;
        }
        IndexCoverage next = new IndexCoverage(
                covered.generation(),
                covered.oldest(),
                Math.max(covered.from(), source.startOffset()), // after the reads, which skip trimmed records
                at,
                covered.batchBytes() + found.batchBytes,
                found.lastOffset,
                found.lastAppendMs);
        DerivedTable.Update update = found.chunks(IndexRows.prefix(group, covered.generation()));
        table.write(isServing ? update.put(IndexRows.coverageKey(group), next.encode()) : update);
        return next;
    }

    /** The records of one step. */
    private final class Records {
        private final Map<Subject, List<Long>> offsets = new HashMap<>();
        private int count;
        private long batchBytes;
        private long lastOffset;
        private long lastAppendMs;

        Records(IndexCoverage before) {
            lastOffset = before.lastOffset();
            lastAppendMs = before.lastAppendMs();
        }

        /** Returns the offset at which to continue. */
        long add(LogSlice slice, long from, long until) {
            for (LogSlice.Part part : slice.parts()) {
                FoundRecord.forEach(part, offset -> offset >= from && offset < until, this::add);
                batchBytes += part.entry().batchBytes();
                if (count >= STEP_RECORDS) {
                    return Math.min(until, part.entry().nextOffset());
                }
            }
            return Math.min(until, slice.nextOffset());
        }

        private void add(FoundRecord found) {
            Subject subject = RecordSubjects.of(found.record(), source.topic());
            if (subject != null) {
                offsets.computeIfAbsent(subject, one -> new ArrayList<>(1)).add(found.offset());
            }
            count++;
            lastOffset = found.offset();
            lastAppendMs = found.appendMs();
        }

        /** In the order of their keys, which the table inserts fastest. */
        DerivedTable.Update chunks(byte[] prefix) throws IOException {
            Map<byte[], List<Long>> sorted = new TreeMap<>(Arrays::compareUnsigned);
            offsets.forEach((subject, all) -> sorted.put(SubjectKeys.of(subject), all));
            DerivedTable.Update update = new DerivedTable.Update();
            for (Map.Entry<byte[], List<Long>> subject : sorted.entrySet()) {
                IndexRows.addChunks(update, prefix, subject.getKey(), subject.getValue());
            }
            return update;
        }
    }
}
