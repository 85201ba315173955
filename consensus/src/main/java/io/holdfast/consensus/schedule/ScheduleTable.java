package io.holdfast.consensus.schedule;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.schedule.ScheduleRows.Key;
import io.holdfast.internal.v1.CancelCommand;
import io.holdfast.internal.v1.CancelReply;
import io.holdfast.internal.v1.PreparedDecision;
import io.holdfast.internal.v1.ScheduleKey;
import io.holdfast.internal.v1.ScheduleState;
import io.holdfast.internal.v1.ScheduledBatch;
import io.holdfast.internal.v1.StagedSchedule;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.state.StateTables.Update;
import io.holdfast.v1.PartitionCut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled records of a partition. Replicated state: only the apply thread changes it, and checkpoints store it. Not thread-safe,
 * except for the methods that say so.
 *
 * <p>The records are on disk ({@link ScheduleRows}). Memory holds only counters, the positions of open transactions and
 * those removed since the last checkpoint, so its use does not depend on the number of scheduled records.
 */
public final class ScheduleTable implements ReplicatedTable {
    public static final TableType<ScheduleTable> TYPE = new TableType<>(4, ScheduleTable::new);

    private final ScheduleRows rows;
    private final StagedRecords staged;
    private final PreparedHistory history;
    /** Records added by the entry that is being applied. */
    private final Map<Key, ByteString> added = new HashMap<>();
    /** Positions removed since the last checkpoint, whose rows still exist. */
    private final Set<Key> removed = new HashSet<>();
    /** Those of them whose rows the checkpoint deletes that is being stored. */
    private List<Key> deleting = List.of();

    private long nextNumber;
    /** Written only by the apply thread. */
    private volatile long records;

    private volatile long bytes;
    private volatile long prepared;
    /** No prepared record has a lower number. It spares scans the rows of decided records. */
    private long preparedFrom;
    /** No scheduled record comes before this position. */
    private SchedulePosition lowerBound = SchedulePosition.FIRST;

    private volatile long earliestMs = Long.MAX_VALUE;

    ScheduleTable(ComponentRows stored) throws IOException {
        rows = new ScheduleRows(stored);
        ScheduleState state = rows.state();
        staged = new StagedRecords(state.getStagedList());
        nextNumber = state.getNextNumber();
        records = state.getRecords();
        bytes = state.getBytes();
        prepared = state.getPrepared();
        history = new PreparedHistory(stored);
        bound(SchedulePosition.FIRST);
        due(0, 0, 0); // determines the earliest due time
    }

    @Override
    public void store(ComponentRows to, Update checkpoint) {
        if (nextNumber > 0) {
            ScheduleState state = ScheduleState.newBuilder()
                    .setNextNumber(nextNumber)
                    .setRecords(records)
                    .setBytes(bytes)
                    .setPrepared(prepared)
                    .addAllStaged(staged.rows())
                    .build();
            to.put(checkpoint, to.headKey(), state);
        }
        deleting = List.copyOf(removed);
        deleting.forEach(key -> to.delete(checkpoint, rows.encode(key)));
        history.store(checkpoint);
    }

    @Override
    public void checkpointStored() {
        deleting.forEach(removed::remove);
        deleting = List.of();
        history.checkpointStored();
    }

    @Override
    public long heapBytes() {
        return history.heapBytes();
    }

    @Override
    public long changedBytes() {
        return history.changedBytes();
    }

    // ---- apply

    /** Cancels scheduled records, or rolls back prepared ones. */
    @Override
    public CancelReply apply(ByteString command, AppliedEntry entry) throws IOException {
        CancelReply.Builder reply = CancelReply.newBuilder();
        CancelCommand cancel = CancelCommand.parseFrom(command);
        for (ScheduleKey key : cancel.getKeysList()) {
            reply.addCancelled(
                    remove(SchedulePosition.of(key), cancel.getRollsBack() ? PreparedDecision.newBuilder() : null, 0));
        }
        return reply.build();
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) {
        nextNumber = recovery.ahead(nextNumber);
    }

    /** Schedules a record. {@link #flush} writes its row. */
    public SchedulePosition add(long dueMs, ByteString batch) throws IOException {
        SchedulePosition position = addRow(dueMs, batch);
        schedule(position);
        return position;
    }

    /** Schedules a record of another cluster at the position that it has there, unless this position has a record. */
    public void copy(SchedulePosition position, ByteString batch) throws IOException {
        if (find(position) == null) {
            long arrival = Math.max(nextNumber, position.number());
            nextNumber = arrival + 1;
            rows.put(Map.of(new Key(position, arrival), batch));
            count(position, batch);
            schedule(position);
        }
    }

    /** Like {@link #add}, but until the transaction commits, the record is not due, listed or counted. Only its bytes count. */
    public SchedulePosition stage(TransactionStamp transaction, long dueMs, ByteString batch) throws IOException {
        SchedulePosition position = addRow(dueMs, batch);
        staged.add(transaction, position, batch.size());
        return position;
    }

    @Override
    public void transactionEnded(TransactionEnd end, AppliedEntry entry) {
        StagedSchedule ended = staged.end(end);
        if (end.getCommit()) {
            ended.getKeysList().forEach(key -> schedule(SchedulePosition.of(key)));
        } else {
            ended.getKeysList().forEach(key -> removed.add(new Key(SchedulePosition.of(key))));
            bytes = bytes - ended.getBytes();
        }
    }

    private SchedulePosition addRow(long dueMs, ByteString batch) throws IOException {
        SchedulePosition position = new SchedulePosition(Math.max(0, dueMs), nextNumber++);
        added.put(new Key(position), batch);
        count(position, batch);
        return position;
    }

    private void count(SchedulePosition position, ByteString batch) throws IOException {
        bytes = bytes + batch.size();
        if (position.isPrepared()) {
            preparedFrom = prepared == 0 ? position.number() : Math.min(preparedFrom, position.number());
            prepared = prepared + 1;
            history.prepared(position.number(), PreparedRecord.of(batch.asReadOnlyByteBuffer()));
        }
    }

    private void schedule(SchedulePosition position) {
        records = records + 1;
        if (records == 1 || position.compareTo(lowerBound) < 0) {
            bound(position);
        }
    }

    /** Removes a record from the schedule. Returns false if it is not scheduled. */
    public boolean remove(SchedulePosition position) throws IOException {
        return remove(position, null, 0);
    }

    /** The same for the commit of a prepared record, whose offset may be unknown. */
    public boolean commit(SchedulePosition position, @Nullable Long offset, long nowMs) throws IOException {
        PreparedDecision.Builder outcome = PreparedDecision.newBuilder().setCommitted(true);
        return remove(position, offset == null ? outcome : outcome.setOffset(offset), nowMs);
    }

    private boolean remove(SchedulePosition position, PreparedDecision.@Nullable Builder outcome, long commitMs)
            throws IOException {
        Row row = find(position);
        if (row == null) {
            return false;
        }
        removed.add(row.key);
        records = records - 1;
        bytes = bytes - row.bytes.remaining();
        if (position.isPrepared()) {
            prepared = prepared - 1;
            history.removed(position.number(), PreparedRecord.of(row.bytes), outcome, commitMs);
        }
        if (records == 0) {
            bound(position);
        }
        return true;
    }

    private record Row(Key key, ByteBuffer bytes) {}

    private @Nullable Row find(SchedulePosition position) throws IOException {
        Key own = new Key(position);
        byte[] batch = mayBeKept(own) ? rows.get(own) : null;
        if (batch != null) {
            return new Row(own, ByteBuffer.wrap(batch));
        }
        List<Row> copies = new ArrayList<>();
        rows.scan(position, (key, copy) -> {
            boolean isThere = key.position().equals(position);
            if (isThere && mayBeKept(key)) {
                copies.add(new Row(key, ByteBuffer.wrap(copy)));
            }
            return isThere;
        });
        return copies.isEmpty() ? null : copies.get(0);
    }

    private boolean mayBeKept(Key key) {
        return Long.compareUnsigned(key.arrival(), nextNumber) < 0
                && !removed.contains(key)
                && !staged.contains(key.position());
    }

    /** Writes the records that the current entry has added. */
    public void flush() throws IOException {
        if (!added.isEmpty()) {
            rows.put(added);
            added.clear();
        }
    }

    // ---- questions

    /** Number of scheduled records. Any thread. */
    public long records() {
        return records;
    }

    /** How many of them are prepared. Any thread. */
    public long preparedCount() {
        return prepared;
    }

    long nextNumber() {
        return nextNumber;
    }

    @Nullable
    ScheduledRecord get(SchedulePosition position) throws IOException {
        Row row = find(position);
        return row == null ? null : new ScheduledRecord(position, row.bytes);
    }

    /** Where an earlier attempt has prepared the record; null if none has, or if the record has a due time. */
    public @Nullable SchedulePosition earlierAttempt(ScheduledBatch record, long nowMs) throws IOException {
        return record.getDueMs() == SchedulePosition.NEVER_MS
                ? history.earlier(PreparedRecord.of(record.getBatch().asReadOnlyByteBuffer()), nowMs)
                : null;
    }

    @Nullable
    PreparedDecision decision(long number) throws IOException {
        return history.decision(number);
    }

    /** Like {@link #list}, for the prepared records from this number on. */
    List<ScheduledRecord> prepared(long from, int recordsMax, long bytesMax) throws IOException {
        List<ScheduledRecord> page =
                list(SchedulePosition.prepared(Math.max(from, preparedFrom)), recordsMax, bytesMax);
        page.removeIf(record -> !record.position().isPrepared());
        if (from <= preparedFrom && !page.isEmpty()) {
            preparedFrom = page.get(0).position().number();
        }
        return page;
    }

    /** Says which scheduled records belong to a backup's cut. */
    public PartitionCut.Builder cut() {
        PartitionCut.Builder cut =
                PartitionCut.newBuilder().setScheduled(records).setScheduleEnd(nextNumber);
        staged.rows().forEach(row -> row.getKeysList().forEach(key -> cut.addUncommittedScheduled(key.getNumber())));
        return cut;
    }

    /** Size in bytes of the scheduled batches. Any thread. */
    public long bytes() {
        return bytes;
    }

    /**
     * No record is due before this time; {@link Long#MAX_VALUE} if there are no records. May be earlier than the first due time. Any
     * thread.
     */
    public long earliestMs() {
        return earliestMs;
    }

    /** The first records that are due at {@code untilMs}; at least one if any is due. */
    public List<ScheduledRecord> due(long untilMs, int recordsMax, long bytesMax) throws IOException {
        List<ScheduledRecord> due = new ArrayList<>();
        if (records == 0) {
            return due;
        }
        boolean[] first = {true};
        long[] room = {bytesMax};
        scan(lowerBound, record -> {
            if (first[0]) {
                first[0] = false;
                bound(record.position());
            }
            room[0] -= record.row().remaining();
            boolean fits = due.isEmpty() || (due.size() < recordsMax && room[0] >= 0);
            if (record.position().dueMs() > untilMs || !fits) {
                return false;
            }
            due.add(record);
            return true;
        });
        return due;
    }

    /** The first records from this position on; at least one if there is one. */
    public List<ScheduledRecord> list(SchedulePosition from, int recordsMax, long bytesMax) throws IOException {
        List<ScheduledRecord> list = new ArrayList<>();
        long[] room = {bytesMax};
        scan(from.compareTo(lowerBound) < 0 ? lowerBound : from, record -> {
            room[0] -= record.row().remaining();
            if (!list.isEmpty() && (list.size() >= recordsMax || room[0] < 0)) {
                return false;
            }
            list.add(record);
            return true;
        });
        return list;
    }

    private interface Visitor {
        boolean visit(ScheduledRecord record);
    }

    private void scan(SchedulePosition from, Visitor visitor) throws IOException {
        rows.scan(
                from,
                (key, batch) ->
                        !mayBeKept(key) || visitor.visit(new ScheduledRecord(key.position(), ByteBuffer.wrap(batch))));
    }

    private void bound(SchedulePosition bound) {
        lowerBound = bound;
        earliestMs = records == 0 ? Long.MAX_VALUE : bound.dueMs();
    }
}
