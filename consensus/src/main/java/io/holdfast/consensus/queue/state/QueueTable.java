package io.holdfast.consensus.queue.state;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueClockRow;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueDiscard;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueReply;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueRow;
import io.holdfast.internal.v1.QueueSaveSnapshot;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queue groups of a partition, their snapshots, and the clock for their leases. Replicated state: only the apply thread changes it, and
 * checkpoints store it. Not thread-safe.
 */
public final class QueueTable implements ReplicatedTable {
    public static final TableType<QueueTable> TYPE = new TableType<>(2, QueueTable::load);

    private static final int GROUP_HEAP_BYTES = 2_000;
    private static final int RUN_HEAP_BYTES = 230;

    private static final int SMALL_RUNS_MAX = 1_000;

    private final Map<Long, QueueState> states = new TreeMap<>();
    /** Groups that changed since the last checkpoint. */
    private final Set<Long> dirty = new HashSet<>();
    /** Groups that were removed since then, until their rows are deleted. */
    private final List<QueueState> closed = new ArrayList<>();

    private final SnapshotStates snapshots = new SnapshotStates();

    private SkippedOffsets skipped = SkippedOffsets.NONE;
    private long clockMs;
    private volatile long sealedGroupId;

    /** Number of the last recovery; 0 if there was none. */
    private int lastRecovery;

    @Override
    public QueueReply apply(ByteString command, AppliedEntry entry) throws IOException {
        return QueueReply.newBuilder()
                .addAllResults(apply(QueueCommand.parseFrom(command), entry))
                .build();
    }

    /** Returns one result per operation. */
    public List<QueueResult> apply(QueueCommand command, AppliedEntry entry) {
        clockMs = Math.max(clockMs, command.getClockMs());
        return command.getOperationsList().stream()
                .map(operation -> apply(operation, entry))
                .toList();
    }

    private QueueResult apply(QueueOperation operation, AppliedEntry entry) {
        long startOfLog = entry.localStart();
        long endOfLog = entry.logEnd();
        long stable = entry.stableOffset();
        long groupId = operation.getGroupId();
        QueueResult.Builder result = QueueResult.newBuilder();
        if (operation.hasSeal()) {
            if (!operation.getSeal().hasLogEnd() || operation.getSeal().getLogEnd() == endOfLog) {
                sealedGroupId = Math.max(sealedGroupId, groupId);
            }
            return result.build();
        }
        if (operation.hasDeleteSnapshotId()) {
            snapshots.delete(operation.getDeleteSnapshotId());
            return result.build();
        }
        if (operation.getSaveSnapshot().hasRestored()) {
            QueueSaveSnapshot save = operation.getSaveSnapshot();
            snapshots.add(
                    save.getSnapshotId(), SettledOffsets.of(save.getRestored()).within(0, endOfLog));
            return result.build();
        }
        dirty.add(groupId);
        if (operation.hasOpen()) {
            QueueOpen open = operation.getOpen();
            long start = Math.max(startOfLog, Math.min(endOfLog, open.getStartOffset()));
            states.computeIfAbsent(groupId, id -> opened(id, start, open)).passOver(skipped);
            return result.build();
        }
        QueueState state = states.get(groupId);
        if (state == null) {
            return result.setUnknownGroup(true).build();
        }
        switch (operation.getOperationCase()) {
            case ADVANCE -> state.advance(operation.getAdvance(), stable);
            case ACQUIRE -> state.acquire(operation.getAcquire(), clockMs, stable, result);
            case SETTLE -> settle(state, operation.getSettle(), entry, result);
            case EXPIRE -> state.expire(operation.getExpire(), clockMs, entry, result);
            case DEAD_MOVED -> state.deadMoved(operation.getDeadMoved().getBelowNumber());
            case DEAD_TARGET ->
                state.deadTarget(
                        operation.getDeadTarget().getTopicId(),
                        operation.getDeadTarget().getEpoch());
            case REDRIVE ->
                result.setRedrive(state.redrive(
                        operation.getRedrive().getOffset(),
                        operation.getRedrive().getNumber(),
                        startOfLog));
            case SEEK -> seek(state, operation.getSeek(), entry, result);
            case SAVE_SNAPSHOT -> snapshots.add(operation.getSaveSnapshot().getSnapshotId(), state.settled());
            case RESTORE -> state.restore(operation.getRestore(), stable);
            case DECIDE -> state.decide(operation.getDecide(), result);
            case DISCARD -> state.discard(operation.getDiscard(), stable);
            case DROP -> state.drop(operation.getDrop(), entry);
            case DEAD_ROUTED -> state.deadRouted(operation.getDeadRouted());
            case PURGE -> result.setPurged(state.purge(operation.getPurge(), stable));
            case CLOSE -> {
                state.runs().clear();
                closed.add(state);
                states.remove(groupId);
            }
            default -> throw new IllegalArgumentException("the operation is from a newer Holdfast version");
        }
        return result.build();
    }

    private QueueState opened(long groupId, long start, QueueOpen open) {
        QueueState state = new QueueState(groupId, start, open.getFirstDeadNumber(), open.getSelective());
        if (open.getNumbersDeliveries()) {
            state.numberDeliveries();
        }
        if (lastRecovery > 0) { // lost entries may have opened the group before
            state.skipIds(new Recovery(lastRecovery));
        }
        return state;
    }

    private void seek(QueueState state, QueueSeek seek, AppliedEntry entry, QueueResult.Builder result) {
        SettledOffsets snapshot = snapshots.get(seek.getSnapshotId());
        if (snapshot != null) {
            state.seek(snapshot.within(entry.localStart(), entry.logEnd()), entry.stableOffset());
        } else if (seek.getSnapshotId() != 0) {
            result.setUnknownSnapshot(true);
        } else {
            state.seek(Math.max(entry.localStart(), Math.min(entry.logEnd(), seek.getOffset())));
        }
        state.passOver(skipped);
        if (seek.getReplacesDead()) {
            state.dead().reset();
        }
        if (seek.hasDeadNumbers()) {
            state.dead().takePlaceOf(seek.getDeadNumbers());
        }
    }

    private void settle(QueueState state, QueueSettle settle, AppliedEntry entry, QueueResult.Builder result) {
        if (settle.getByOffset()) {
            state.settleByOffset(settle, clockMs, entry, result);
        } else if (!settle.hasTransaction()) {
            state.settle(settle, clockMs, entry, result);
        } else if (entry.transactions().join(settle.getTransaction())) {
            state.frozen().freeze(settle, result);
        } else {
            result.setTransactionEnded(true);
        }
    }

    @Override
    public void recordsAborted(long fromOffset, long untilOffset) {
        states.values().forEach(state -> state.aborted(fromOffset, untilOffset));
        dirty.addAll(states.keySet());
    }

    /** Settles deleted records that the groups have reached. */
    public void recordsRemoved(long fromOffset, long untilOffset) {
        states.forEach((id, state) -> {
            if (fromOffset < state.next() && untilOffset > state.floor()) {
                state.removed(fromOffset, untilOffset);
                dirty.add(id);
            }
        });
    }

    /** Sets the offsets that the log has skipped. Groups that start or seek pass over them. */
    public void setSkipped(SkippedOffsets skipped) {
        this.skipped = skipped;
    }

    /** Called when the log has skipped further offsets. */
    public void logSkipped(SkippedOffsets all) {
        skipped = all;
        states.values().forEach(state -> state.passOver(all));
        dirty.addAll(states.keySet());
    }

    public SkippedOffsets skipped() {
        return skipped;
    }

    @Override
    public void transactionEnded(TransactionEnd end, AppliedEntry entry) {
        states.forEach((id, state) -> {
            if (state.frozen().end(end)) {
                dirty.add(id);
            }
        });
    }

    /**
     * Redrives a dead letter as a copy that is appended at this offset. Only its own group gets the copy.
     *
     * @param stableOffset of the log before the copy
     * @return false if the dead letter was already redriven, so that no copy may be appended
     */
    public boolean redriveCopy(long groupId, long number, long offset, long stableOffset) {
        QueueState state = states.get(groupId);
        if (state == null || !state.redriveCopy(number)) {
            return false;
        }
        QueueDiscard copy = QueueDiscard.newBuilder()
                .addRanges(OffsetRange.newBuilder().setFrom(offset).setTo(offset + 1))
                .build();
        states.forEach((id, other) -> {
            dirty.add(id);
            if (other != state && (stableOffset < offset || other.isSelective())) {
                other.passOver(offset);
            } else if (other != state) {
                other.discard(copy, offset + 1);
            }
        });
        return true;
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) {
        lastRecovery = recovery.number();
        states.values().forEach(state -> state.recovered(recovery));
        dirty.addAll(states.keySet());
    }

    @Override
    public void logTrimmed(long startOfLog) {
        states.forEach((id, state) -> {
            if (state.floor() < startOfLog) {
                state.trimmed(startOfLog);
                dirty.add(id);
            }
        });
    }

    /** The offset before which a trim may delete records, if it spares what it names. */
    public long limit(TrimCommand trim) {
        long limit = Math.min(trim.getBeforeOffset(), needed(trim.getQueueGroupIdsList()));
        return trim.hasSparesSnapshotsFrom()
                ? Math.min(limit, Math.max(trim.getSparesSnapshotsFrom(), snapshots.needed()))
                : limit;
    }

    /** The first offset that at least one of these groups still needs; {@code Long.MAX_VALUE} if none of them has started. */
    public long needed(Collection<Long> groupIds) {
        long needed = Long.MAX_VALUE;
        for (long groupId : groupIds) {
            QueueState state = states.get(groupId);
            needed = state == null ? needed : Math.min(needed, state.needed());
        }
        return needed;
    }

    /** The same for all groups. */
    public long needed() {
        return needed(states.keySet());
    }

    public SnapshotStates snapshots() {
        return snapshots;
    }

    /** See {@link QueueClockRow#getSealedGroupId}. A topic has one declared queue at a time. Any thread. */
    public long sealedGroupId() {
        return sealedGroupId;
    }

    public long clockMs() {
        return clockMs;
    }

    public @Nullable QueueState state(long groupId) {
        return states.get(groupId);
    }

    /** For questions: the state of a group, or the one that it would have if it started at this offset. */
    public QueueState stateOrUnstarted(long groupId, long startOffset) {
        QueueState state = states.get(groupId);
        if (state == null) {
            state = new QueueState(groupId, startOffset, 0);
            state.passOver(skipped);
        }
        return state;
    }

    public Collection<QueueState> states() {
        return Collections.unmodifiableCollection(states.values());
    }

    /** Whether any operation takes little time, even one that visits all ranges of its group. */
    public boolean isSmall() {
        int runs = snapshots.rangeCount();
        for (QueueState state : states.values()) {
            runs += state.runs().size();
        }
        return runs <= SMALL_RUNS_MAX;
    }

    /** Whether the passage of time can change the state, or dead records must still be moved. */
    public boolean isActive() {
        for (QueueState state : states.values()) {
            if (state.runs().isTimed() || state.dead().pendingCount() > 0) {
                return true;
            }
        }
        return false;
    }

    // ---- rows

    private static QueueTable load(ComponentRows rows) throws IOException {
        QueueClockRow head = head(rows);
        QueueTable table = of(head.getClockMs(), List.of());
        table.sealedGroupId = head.getSealedGroupId();
        table.lastRecovery = head.getRecovery();
        List<QueueRow.Builder> groups = new ArrayList<>();
        rows.readAll((key, value) -> {
            if (SnapshotStates.isKey(key)) {
                table.snapshots.load(key, value);
                return;
            }
            if (key.remaining() == Long.BYTES) {
                groups.add(QueueRow.newBuilder());
            }
            groups.get(groups.size() - 1).mergeFrom(value); // the ranges of a group follow it
        });
        groups.forEach(row -> table.states.put(row.getGroupId(), QueueState.of(row.build())));
        return table;
    }

    /** The stored row that belongs to no group. */
    public static QueueClockRow head(ComponentRows rows) throws IOException {
        byte[] row = rows.get(rows.headKey());
        return row == null ? QueueClockRow.getDefaultInstance() : QueueClockRow.parseFrom(row);
    }

    public static QueueTable of(long clockMs, List<QueueRow> rows) {
        QueueTable table = new QueueTable();
        table.clockMs = clockMs;
        rows.forEach(row -> table.states.put(row.getGroupId(), QueueState.of(row)));
        return table;
    }

    public @Nullable QueueRow row(long groupId) {
        QueueState state = states.get(groupId);
        return state == null ? null : state.row();
    }

    /** The stored row of one group, without loading the others. Null if the group has not started in this partition. */
    public static @Nullable QueueRow row(ComponentRows rows, long groupId) throws IOException {
        byte[] row = rows.get(rows.keyOf(groupId));
        return row == null ? null : QueueRow.parseFrom(row);
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (clockMs > 0 || sealedGroupId != 0 || lastRecovery > 0) {
            rows.put(
                    checkpoint,
                    rows.headKey(),
                    QueueClockRow.newBuilder()
                            .setClockMs(clockMs)
                            .setSealedGroupId(sealedGroupId)
                            .setRecovery(lastRecovery)
                            .build());
        }
        closed.forEach(state -> storeRuns(rows, checkpoint, state));
        closed.clear();
        snapshots.store(rows, checkpoint);
        for (long groupId : dirty) {
            QueueState state = states.get(groupId);
            rows.put(checkpoint, rows.keyOf(groupId), state == null ? null : state.row());
            if (state != null) {
                storeRuns(rows, checkpoint, state);
            }
        }
        dirty.clear();
    }

    private static void storeRuns(ComponentRows rows, Update checkpoint, QueueState state) {
        state.runs().takeChangedRows().forEach((number, row) -> {
            byte[] key = rows.key(2 * Long.BYTES)
                    .putLong(state.groupId())
                    .putLong(number)
                    .array();
            rows.put(checkpoint, key, row.getRunsCount() == 0 ? null : row);
        });
    }

    @Override
    public long heapBytes() {
        long bytes = (long) snapshots.rangeCount() * 2 * Long.BYTES;
        for (QueueState state : states.values()) {
            bytes += GROUP_HEAP_BYTES
                    + ((long) state.runs().size() + state.dead().pendingCount()) * RUN_HEAP_BYTES;
        }
        return bytes;
    }

    /** See {@link QueueState#isMemoryShort}. */
    public void setMemoryShort(boolean isShort) {
        states.values().forEach(state -> state.setMemoryShort(isShort));
    }
}
