package io.holdfast.consensus.stream;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.UncommittedRecord;
import io.holdfast.internal.v1.UncommittedRecordsRow;
import io.holdfast.subject.Subject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The records of a stream that belong to open transactions. They are in the index, so they take room and count for conditions. But until
 * their transaction ends, nobody reads them, and they displace no other record. Only a later rollup of their subject removes them.
 * Replicated state; not thread-safe.
 */
final class UncommittedRecords {
    private static final int RECORD_HEAP_BYTES = 200;

    private final StreamIndex index;
    private final Map<TransactionKey, UncommittedRecordsRow.Builder> byTransaction = new LinkedHashMap<>();
    private final RangeSet<Long> offsets = TreeRangeSet.create();
    private final Multiset<Subject> subjects = HashMultiset.create();
    private long bytes;
    private int listed;

    UncommittedRecords(StreamIndex index, List<UncommittedRecordsRow> stored) throws IOException {
        this.index = index;
        for (UncommittedRecordsRow row : stored) {
            for (UncommittedRecord record : row.getRecordsList()) {
                add(new TransactionKey(row.getProducerId(), row.getNumber()), record.getOffset(), record.getRollup());
            }
        }
    }

    /** @param offset of a record in the index, unless a rollup has removed it */
    void add(TransactionKey transaction, long offset, String rollup) throws IOException {
        byTransaction
                .computeIfAbsent(
                        transaction,
                        key -> UncommittedRecordsRow.newBuilder()
                                .setProducerId(key.producerId())
                                .setNumber(key.number()))
                .addRecords(UncommittedRecord.newBuilder().setOffset(offset).setRollup(rollup));
        listed++;
        if (!index.present.has(offset)) {
            return;
        }
        offsets.add(Range.closedOpen(offset, offset + 1));
        subjects.add(index.at(offset).subject());
        bytes += index.at(offset).bytes();
    }

    /** Returns the records of a transaction in order. The caller passes each to {@link #remove}. */
    List<UncommittedRecord> end(TransactionKey transaction) {
        UncommittedRecordsRow.Builder row = byTransaction.remove(transaction);
        List<UncommittedRecord> records = row == null ? List.of() : row.getRecordsList();
        listed -= records.size();
        return records;
    }

    /** Returns whether the offset had an uncommitted record. */
    boolean remove(long offset) throws IOException {
        if (!has(offset)) {
            return false;
        }
        offsets.remove(Range.closedOpen(offset, offset + 1));
        subjects.remove(index.at(offset).subject());
        bytes -= index.at(offset).bytes();
        return true;
    }

    boolean has(long offset) {
        return !subjects.isEmpty() && offsets.contains(offset);
    }

    /** The subject's first committed record from an offset on, or {@link OffsetBitmap#NONE}. */
    long nextCommitted(Subject subject, long from) throws IOException {
        long offset = index.subjects.next(subject, from);
        while (has(offset)) {
            offset = index.subjects.next(
                    subject,
                    Objects.requireNonNull(offsets.rangeContaining(offset)).upperEndpoint());
        }
        return offset;
    }

    Set<Range<Long>> rangesFrom(long offset) {
        return offsets.isEmpty()
                ? Set.of()
                : offsets.subRangeSet(Range.atLeast(offset)).asRanges();
    }

    long countFrom(long offset) {
        long count = 0;
        for (Range<Long> range : rangesFrom(offset)) {
            count += range.upperEndpoint() - range.lowerEndpoint();
        }
        return count;
    }

    int size() {
        return subjects.size();
    }

    /** With the removed records, which their transaction lists until it ends. */
    int listed() {
        return listed;
    }

    int count(Subject subject) {
        return subjects.count(subject);
    }

    long bytes() {
        return bytes;
    }

    /** The number of subjects that have no committed record. */
    int newSubjects() throws IOException {
        int count = 0;
        for (Subject subject : subjects.elementSet()) {
            count += index.subjects.count(subject) == subjects.count(subject) ? 1 : 0;
        }
        return count;
    }

    long heapBytes() {
        return (long) listed * RECORD_HEAP_BYTES;
    }

    List<UncommittedRecordsRow> rows() {
        return byTransaction.values().stream()
                .map(UncommittedRecordsRow.Builder::build)
                .toList();
    }
}
