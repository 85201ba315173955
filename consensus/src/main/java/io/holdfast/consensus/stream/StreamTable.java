package io.holdfast.consensus.stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.StreamRefusal;
import io.holdfast.internal.v1.StreamRow;
import io.holdfast.internal.v1.StreamRules;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.UncommittedRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables.Update;
import io.holdfast.subject.Subject;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.StreamConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Applies the rules of a stream to its records. It stays empty in other topics. Replicated state; not thread-safe. */
public final class StreamTable implements ReplicatedTable {
    public static final TableType<StreamTable> TYPE = new TableType<>(13, StreamTable::new);

    private final StreamIndex index;
    private final UncommittedRecords uncommitted;
    private final StreamSearch search;
    private StreamRules rules;
    private long uncheckedFrom;
    private ByteString lastId;
    private long lastAppendMs;
    private boolean hasErased;

    /** The offset that the current entry has erased; -1 if there is none. */
    private long erased = -1;

    /** By the current entry. */
    private LongStream.Builder removed = LongStream.builder();

    private volatile long dueMs;
    private volatile long changedBytes;
    private volatile boolean wasFull;
    private volatile CopiedJobs jobs;

    private StreamTable(ComponentRows rows) throws IOException {
        byte[] stored = rows.get(rows.headKey());
        StreamRow head = stored == null ? StreamRow.getDefaultInstance() : StreamRow.parseFrom(stored);
        index = new StreamIndex(rows, head);
        uncommitted = new UncommittedRecords(index, head.getUncommittedList());
        search = new StreamSearch(index, uncommitted);
        rules = head.getRules();
        uncheckedFrom = head.hasUncheckedFrom() ? head.getUncheckedFrom() : OffsetBitmap.NONE;
        lastId = head.getLastId();
        lastAppendMs = head.getLastAppendMs();
        hasErased = head.getHasErased();
        dueMs = nextRemovalMs();
        jobs = countJobs();
    }

    // ---- apply

    /** Begins an entry: takes its rules, and a step to remove what they do not allow. */
    public void begin(StreamRules next, long nowMs) throws IOException {
        if (next.hasConfig() && next.getVersion() >= rules.getVersion()) {
            if (next.getConfig().getSubjectRecordsMax() != config().getSubjectRecordsMax()) {
                uncheckedFrom = next.getConfig().getSubjectRecordsMax() == 0 ? OffsetBitmap.NONE : index.first();
            }
            rules = next;
        }
        for (int i = 0; i < StreamSearch.STEP_RECORDS && uncheckedFrom != OffsetBitmap.NONE; i++) {
            if (index.present.has(uncheckedFrom)
                    && !uncommitted.has(uncheckedFrom)
                    && hasTooMany(search.subjectAt(uncheckedFrom))) {
                remove(uncheckedFrom);
            }
            uncheckedFrom = index.present.next(uncheckedFrom + 1);
        }
        removeOldest(StreamSearch.STEP_RECORDS, nowMs);
    }

    public List<IncomingRecord> decode(ByteBuffer batch) {
        return IncomingRecord.of(batch, rules.getTopic());
    }

    /** Null if the stream takes the records. */
    public @Nullable StreamRefusal check(BatchHeader batch, List<IncomingRecord> records, long endOfLog)
            throws IOException {
        StreamRefusal refusal = new StreamAdmission(index, config(), endOfLog, lastId).check(batch, records);
        wasFull =
                refusal != null && StreamRefusals.reason(refusal.getViolation()) == ErrorReason.ERROR_REASON_TOPIC_FULL;
        return refusal;
    }

    /**
     * Adds records of a batch that begins at this offset, and removes those that they displace.
     *
     * @param transaction if not null, they displace records only at its commit
     */
    public void add(List<IncomingRecord> records, long baseOffset, long appendMs, @Nullable TransactionKey transaction)
            throws IOException {
        for (IncomingRecord record : records) {
            long offset = baseOffset + record.offsetDelta;
            index.add(offset, new RecordPage.Entry(record.subject, record.bytes, appendMs));
            String rollup = config().getAllowRollup() ? record.rollup() : "";
            if (transaction == null) {
                displace(offset, record.subject, rollup);
            } else {
                uncommitted.add(transaction, offset, rollup);
            }
            lastId = record.header(HeaderNames.MESSAGE_ID);
            lastAppendMs = appendMs;
        }
        removeOldest(records.size() + StreamSearch.STEP_RECORDS, appendMs);
    }

    private void displace(long offset, Subject subject, String rollup) throws IOException {
        if (rollup.equals(IncomingRecord.ROLLUP_ALL)) {
            index.raiseFloor(offset);
        } else if (rollup.equals(IncomingRecord.ROLLUP_SUBJECT)) {
            // Only the offsets decide, because a copy cannot know when a record was committed.
            for (long older = index.subjects.next(subject, 0);
                    older < offset;
                    older = index.subjects.next(subject, older)) {
                uncommitted.remove(older);
                remove(older);
            }
        }
        if (hasTooMany(subject)) {
            remove(uncommitted.nextCommitted(subject, 0));
        }
    }

    private boolean hasTooMany(Subject subject) throws IOException {
        return StreamAdmission.exceeds(
                index.subjects.count(subject) - uncommitted.count(subject), config().getSubjectRecordsMax());
    }

    @Override
    public void transactionEnded(TransactionEnd end, AppliedEntry entry) throws IOException {
        List<UncommittedRecord> records = uncommitted.end(TransactionKey.of(end));
        if (records.isEmpty()) {
            return;
        }
        search.ending(records.get(0).getOffset());
        for (UncommittedRecord record : records) {
            if (!uncommitted.remove(record.getOffset())) { // a later rollup has replaced it
                if (end.getCommit() && record.getRollup().equals(IncomingRecord.ROLLUP_ALL)) {
                    index.raiseFloor(record.getOffset());
                }
            } else if (end.getCommit()) {
                displace(record.getOffset(), search.subjectAt(record.getOffset()), record.getRollup());
            } else {
                remove(record.getOffset());
            }
        }
        removeOldest(records.size() + StreamSearch.STEP_RECORDS, entry.nowMs());
    }

    private void removeOldest(int max, long nowMs) throws IOException {
        for (int i = 0; i < max && oldestDueMs() <= nowMs; i++) {
            remove(index.first());
        }
    }

    /** Returns how many committed records the ranges had. Others stay. */
    public long remove(List<OffsetRange> ranges) throws IOException {
        long before = index.present.size();
        for (OffsetRange range : ranges) {
            for (long offset = index.present.next(range.from());
                    offset < range.until();
                    offset = index.present.next(offset + 1)) {
                if (!uncommitted.has(offset)) {
                    remove(offset);
                }
            }
        }
        return before - index.present.size();
    }

    private void remove(long offset) throws IOException {
        search.removing(offset);
        index.remove(offset);
        removed.add(offset);
    }

    /** The log no longer has these records. */
    public void released(List<OffsetRange> ranges) throws IOException {
        for (OffsetRange range : ranges) {
            for (long offset = index.unreleased.next(range.from());
                    offset < range.until();
                    offset = index.unreleased.next(offset)) {
                index.unreleased.remove(offset);
            }
        }
    }

    /** The record has left the stream and the log, and its bytes must go. */
    public void erased(long offset) {
        hasErased = true;
        erased = offset;
    }

    /** The offset that the last entry has erased; -1 if there is none, or if it was taken. */
    public long takeErased() {
        long offset = erased;
        erased = -1;
        return offset;
    }

    /** Whether the stream has ever erased a record. */
    public boolean hasErased() {
        return hasErased;
    }

    @Override
    public void logTrimmed(long startOffset) {
        index.raiseFloor(startOffset);
    }

    /** Ends an entry. Returns the offsets of the records that it has removed. */
    public List<OffsetRange> end() throws IOException {
        dueMs = nextRemovalMs();
        jobs = countJobs();
        changedBytes = index.caches.stream().mapToLong(RowCache::changedBytes).sum();
        long[] offsets = removed.build().sorted().toArray();
        removed = LongStream.builder();
        return OffsetRange.covering(offsets);
    }

    private CopiedJobs countJobs() throws IOException {
        return new CopiedJobs(config(), index.first(), index.present.size(), index.bytes(), index.subjects.size());
    }

    private long nextRemovalMs() throws IOException {
        return uncheckedFrom == OffsetBitmap.NONE ? oldestDueMs() : 0;
    }

    private long oldestDueMs() throws IOException {
        if (uncommitted.has(index.first())) {
            return Long.MAX_VALUE;
        }
        StreamConfig config = config();
        boolean isTooLarge = StreamAdmission.exceeds(index.present.size() - uncommitted.size(), config.getRecordsMax())
                || StreamAdmission.exceeds(index.bytes() - uncommitted.bytes(), config.getBytesMax());
        if (index.first() < index.floor() || (isTooLarge && !config.getRejectWhenFull())) {
            return 0;
        }
        return config.hasAgeMax() && index.present.size() > 0
                ? index.at(index.first()).appendMs() + Durations.toMillis(config.getAgeMax())
                : Long.MAX_VALUE;
    }

    // ---- questions

    public boolean isStream() {
        return rules.hasConfig();
    }

    public StreamConfig config() {
        return rules.getConfig();
    }

    public int uncommittedCount() {
        return uncommitted.listed();
    }

    boolean wouldChangeTo(StreamRules next) {
        return next.getVersion() >= rules.getVersion() && !next.getConfig().equals(config());
    }

    StreamSearch search() {
        return search;
    }

    /** When the rules remove the next record; 0 for at once. Any thread. */
    long dueMs() {
        return dueMs;
    }

    @Override
    public long changedBytes() {
        return changedBytes;
    }

    /** Any thread. */
    CopiedJobs jobs() {
        return jobs;
    }

    /** Whether the last batch did not fit. Any thread. */
    boolean wasFull() {
        return wasFull;
    }

    /** Removed records before an offset that the log can still have, other than those before {@link #firstOffset}. */
    List<OffsetRange> unreleased(long until) throws IOException {
        LongStream.Builder found = LongStream.builder();
        long offset = index.unreleased.next(0);
        for (int i = 0; i < StreamSearch.STEP_RECORDS && offset < until; i++) {
            found.add(offset);
            offset = index.unreleased.next(offset + 1);
        }
        return OffsetRange.covering(found.build().toArray());
    }

    long unreleasedCount() {
        return index.unreleased.size();
    }

    long firstOffset(long endOfLog) {
        return Math.min(index.first(), endOfLog);
    }

    DescribeStreamResponse.Builder describe(long endOfLog) throws IOException {
        DescribeStreamResponse.Builder state = DescribeStreamResponse.newBuilder()
                .setRecords(index.present.size() - uncommitted.size())
                .setBytes(index.bytes() - uncommitted.bytes())
                .setSubjects(index.subjects.size() - uncommitted.newSubjects())
                .setFirstOffset(firstOffset(endOfLog))
                .setEndOffset(endOfLog);
        if (index.present.size() > 0) {
            state.setFirstAppendTime(
                    Timestamps.fromMillis(index.at(index.first()).appendMs()));
        }
        return lastAppendMs == 0 ? state : state.setLastAppendTime(Timestamps.fromMillis(lastAppendMs));
    }

    // ---- rows

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (isStream()) {
            StreamRow.Builder head = index.row()
                    .setRules(rules)
                    .setLastId(lastId)
                    .setLastAppendMs(lastAppendMs)
                    .setHasErased(hasErased)
                    .addAllUncommitted(uncommitted.rows());
            if (uncheckedFrom != OffsetBitmap.NONE) {
                head.setUncheckedFrom(uncheckedFrom);
            }
            rows.put(checkpoint, rows.headKey(), head.build());
            index.caches.forEach(cache -> cache.store(checkpoint));
            changedBytes = 0;
            search.forgetIdleReaders();
        }
    }

    @Override
    public void checkpointStored() {
        index.caches.forEach(RowCache::checkpointStored);
    }

    @Override
    public long heapBytes() {
        return isStream() ? index.caches.stream().mapToLong(RowCache::heapBytes).sum() + uncommitted.heapBytes() : 0;
    }
}
