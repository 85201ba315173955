package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.holdfast.consensus.compaction.Compactions;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.schedule.ScheduleTable;
import io.holdfast.consensus.session.SessionTable;
import io.holdfast.consensus.stream.IncomingRecord;
import io.holdfast.consensus.stream.StreamTable;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.consensus.transaction.coordinator.TransactionTable;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.CompactionState;
import io.holdfast.internal.v1.ComponentCommand;
import io.holdfast.internal.v1.EndTransactionsCommand;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.internal.v1.SplitCommand;
import io.holdfast.internal.v1.SplitState;
import io.holdfast.internal.v1.StreamCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.storage.log.AcceptedBatch;
import io.holdfast.storage.log.FrameId;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The replicated state of a partition apart from its records: the tables of its components, the clock, splits and compaction. Only commands
 * change it, and each command has the same effect on every replica. Guarded by the state lock of {@link PartitionMachine}. A restart loads
 * the last checkpoint and applies the entries after it again.
 */
final class PartitionState {
    /** About a hundred operations. */
    private static final int QUICK_COMMAND_BYTES_MAX = 4 << 10;

    private static final Map<Integer, StateKind> KINDS = Map.of(
            ProducerTable.TYPE.id(), StateKind.PRODUCERS,
            QueueTable.TYPE.id(), StateKind.QUEUE_GROUPS,
            ConsumerGroupTable.TYPE.id(), StateKind.CONSUMER_GROUPS,
            SessionTable.TYPE.id(), StateKind.SESSIONS,
            TransactionTable.TYPE.id(), StateKind.TRANSACTIONS);

    private final CheckpointRows rows;
    private final long rowsGeneration;
    private final Map<Integer, ReplicatedTable> tables = new HashMap<>();
    /** The same tables, in the order in which they get notices. */
    private final List<ReplicatedTable> inOrder = new ArrayList<>();

    private final OpenTransactions transactions;
    private final BatchApplier admission;
    private final MirrorApplier mirror;
    private final StreamApplier stream;
    private long nowMs;
    private SplitState split;
    private volatile CompactionState compaction;
    private volatile SkippedOffsets skipped;
    private volatile TrimmedGap trimmedGap;

    /** Loads the state that was stored with a checkpoint. A partition without a checkpoint passes the default instance. */
    PartitionState(PartitionCheckpoint checkpoint, CheckpointRows rows) throws IOException {
        this.rows = rows;
        rowsGeneration = checkpoint.getRowsGeneration();
        for (TableType<?> type : PartitionComponents.TABLES) {
            tables.put(type.id(), type.loader().load(rows.of(type, rowsGeneration)));
            inOrder.add(table(type));
        }
        transactions = table(OpenTransactions.TYPE);
        stream = new StreamApplier(this);
        mirror = new MirrorApplier(this, stream, checkpoint.getMirror());
        admission = new BatchApplier(
                table(ProducerTable.TYPE),
                table(ScheduleTable.TYPE),
                table(DedupTable.TYPE),
                table(QueueTable.TYPE),
                table(StreamTable.TYPE),
                transactions,
                mirror::state);
        nowMs = checkpoint.getNowMs();
        split = checkpoint.getSplit();
        compaction = checkpoint.getCompaction();
        skipped = SkippedOffsets.of(checkpoint.getSkippedList());
        trimmedGap = TrimmedGap.of(checkpoint);
        table(QueueTable.TYPE).setSkipped(skipped);
        admission.setKeysVersion(split.getVersion());
    }

    /** A question about the state. */
    @FunctionalInterface
    interface Question<T> {
        T of(PartitionState state) throws IOException;
    }

    /**
     * Adds the current state to a checkpoint that already describes the log.
     *
     * @return the changed rows, which must be stored together with the checkpoint
     */
    Update capture(PartitionCheckpoint.Builder checkpoint) throws IOException {
        Update update = new Update();
        for (TableType<?> type : PartitionComponents.TABLES) {
            table(type).store(rows.of(type, rowsGeneration), update);
        }
        checkpoint
                .setNowMs(nowMs)
                .setRowsGeneration(rowsGeneration)
                .setSplit(split)
                .addAllSkipped(skipped.bounds())
                .addAllTrimmedGap(trimmedGap.bounds())
                .setCompaction(compaction);
        if (mirror.state().getEpoch() > 0) {
            checkpoint.setMirror(mirror.state());
        }
        long first = table(TierTable.TYPE).firstOffset(checkpoint.getLogStartOffset());
        if (first < checkpoint.getLogStartOffset()) {
            checkpoint.setFirstOffset(first);
        }
        long stable = stableOffset(checkpoint.getNextOffset());
        if (stable < checkpoint.getNextOffset()) {
            checkpoint.setStableOffset(stable);
        }
        return update;
    }

    /** The checkpoint that was captured last is on disk. */
    void checkpointStored() throws IOException {
        for (ReplicatedTable table : inOrder) {
            table.checkpointStored();
        }
    }

    /** The generation of this replica's rows; see {@link CheckpointRows}. */
    long rowsGeneration() {
        return rowsGeneration;
    }

    // ---- apply

    /** Whether the command only appends records and changes queue groups, and needs no rows from disk. */
    boolean isQuick(PartitionCommand command) {
        MirrorCopy copy = command.getAppend().getMirror();
        if (copy.getStartOffset() > 0 || copy.getIdsWindowMs() > 0 || stream.concerns(command.getAppend())) {
            return false;
        }
        if (!command.hasAppend() && command.getCommandCase() != PartitionCommand.CommandCase.COMMAND_NOT_SET) {
            return false;
        }
        for (ComponentCommand component : command.getComponentsList()) {
            if (component.getComponent() != QueueTable.TYPE.id()
                    || component.getCommand().size() > QUICK_COMMAND_BYTES_MAX
                    || !table(QueueTable.TYPE).isSmall()) {
                return false;
            }
        }
        for (BatchHeader batch : command.getAppend().getBatchesList()) {
            if (batch.hasMessageIds() || batch.hasScheduled() || batch.hasDue()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Applies the command of an entry to the state and to the log.
     *
     * @param id of the entry, and of its payload if it has one
     */
    PartitionReply apply(PartitionCommand command, FrameId id, PartitionLog log) throws IOException {
        nowMs = Math.max(nowMs, command.getNowMs());
        PartitionReply.Builder reply = PartitionReply.newBuilder().setAppendTimeMs(nowMs);
        if (!command.getUnknownFields().asMap().isEmpty()) {
            throw laterVersion(id);
        }
        switch (command.getCommandCase()) {
            case APPEND -> append(id, command.getAppend(), log, reply);
            case TRIM -> trim(command.getTrim(), log);
            case SPLIT -> reply.setSplitOffset(split(command.getSplit().getVersion(), log));
            case MIRROR_FENCE -> mirror.fence(command.getMirrorFence(), log, nowMs);
            case MIRROR_DISCARD -> mirror.discard(command.getMirrorDiscard(), log, nowMs);
            case MIRROR_NUMBERS -> mirror.copy(command.getMirrorNumbers(), nowMs);
            case MIRROR_IDS -> mirror.copy(command.getMirrorIds(), nowMs);
            case TIER -> offload(command.getTier(), log);
            case COMPACT -> {
                log.remove(Compactions.removed(command.getCompact()));
                table(TierTable.TYPE).cancelIntent(nowMs);
                compaction = Compactions.after(compaction, command.getCompact(), nowMs);
            }
            case COMMAND_NOT_SET -> {
                // the entry holds only commands of components
            }
        }
        AppliedEntry entry =
                new AppliedEntry(id.index(), id.term(), nowMs, log.startOffset(), log.nextOffset(), transactions);
        for (ComponentCommand component : command.getComponentsList()) {
            ReplicatedTable table = tables.get(component.getComponent());
            if (table == null) {
                throw laterVersion(id);
            }
            MessageLite answer = null;
            if (component.getComponent() == OpenTransactions.TYPE.id()) {
                end(EndTransactionsCommand.parseFrom(component.getCommand()), entry, log);
            } else if (component.getComponent() == StreamTable.TYPE.id()) {
                answer = stream.apply(StreamCommand.parseFrom(component.getCommand()), log, nowMs);
            } else {
                answer = table.apply(component.getCommand(), entry);
            }
            reply.addComponents(answer == null ? ByteString.EMPTY : answer.toByteString());
        }
        stream.endEntry();
        return reply.setLogStartOffset(firstOffset(log))
                .setHighWatermark(log.nextOffset())
                .build();
    }

    /**
     * Skips the offsets and ids that lost entries may have used.
     *
     * @param partition from the metadata, which may also know of a split that was lost
     * @param dropped the offsets of damaged records that the log no longer has
     */
    void recover(PartitionAssignment partition, List<OffsetRange> dropped, FrameId id, PartitionLog log)
            throws IOException {
        if (Recoveries.isLossless(partition)) {
            return;
        }
        stream.drop(dropped);
        dropped.forEach(range -> table(QueueTable.TYPE).recordsRemoved(range.from(), range.until()));
        if (partition.hasKeys()) {
            SplitCommand.Builder lostSplit = SplitCommand.newBuilder().setVersion(partition.getKeysVersion());
            apply(PartitionCommand.newBuilder().setSplit(lostSplit).build(), id, log);
        }
        // A mirror must not even skip to the reported end, which can be too high.
        if (partition.getRecovery().getSkip() > 0) {
            mirror.recovered();
            PartitionCommand.Builder command = PartitionCommand.newBuilder()
                    .setNowMs(partition.getRecovery().getBeganMs());
            command.getAppendBuilder()
                    .setSkipFrom(log.nextOffset())
                    .setStoresGap(true)
                    .setBeginOffset(partition.getRecovery().getOffset());
            apply(command.build(), id, log);
        }
        for (ReplicatedTable table : inOrder) {
            table.recovered(new Recovery(partition.getRecovery().getNumber()), nowMs);
        }
    }

    private static IOException laterVersion(FrameId id) {
        return new IOException("entry " + id.index() + " holds a command of a newer Holdfast version");
    }

    private void append(FrameId id, AppendCommand append, PartitionLog log, PartitionReply.Builder reply)
            throws IOException {
        stream.beginAppend(id, append, log, nowMs);
        if (append.hasMirror()) {
            mirror.copy(id, append, log, nowMs, reply);
            nowMs = Math.max(nowMs, mirror.state().getAppendMs());
            return;
        }
        if (append.getStoresGap()) {
            skip(log, append.getSkipFrom(), append.getBeginOffset());
        } else if (append.hasSkipFrom()) {
            log.skip(append.getSkipFrom(), append.getBeginOffset());
        } else if (append.hasBeginOffset()) {
            log.begin(append.getBeginOffset());
        }
        List<AcceptedBatch> accepted = new ArrayList<>();
        long offset = log.nextOffset();
        long entryMs = nowMs;
        int position = 0;
        BatchReply refusal = null;
        for (BatchHeader batch : append.getBatchesList()) {
            BatchHeader whole = batch.getScheduled().getInPayload()
                    ? withScheduledBytes(batch, payload(id, append, log), position)
                    : batch;
            List<IncomingRecord> records = stream.decode(batch, position);
            boolean isRestored = append.hasBeginOffset();
            BatchReply result =
                    refusal != null ? refusal : admission.admit(whole, isRestored ? List.of() : records, offset, nowMs);
            if (result.getResult() == BatchResult.BATCH_RESULT_APPENDED) {
                offset += batch.getGapBefore();
                nowMs = Math.max(nowMs, batch.getAppendMs());
                int skip = result.getAlreadyStored();
                int count = batch.getRecordCount() - skip;
                accepted.add(new AcceptedBatch(
                        position, batch.getSize(), count, skip, batch.getCrc(), batch.getGapBefore(), nowMs - entryMs));
                stream.appended(batch, records, skip, offset, nowMs);
                batchAppended(batch, offset, count);
                offset += count;
            } else if (append.getStopsAtRefusal()) {
                refusal = result;
            }
            position += isInPayload(batch) ? batch.getSize() : 0;
            reply.addBatches(result);
        }
        admission.flush(nowMs);
        if (position > 0) {
            log.apply(id, entryMs, accepted);
        }
    }

    void batchAppended(BatchHeader batch, long offset, int count) {
        for (ReplicatedTable table : inOrder) {
            table.batchAppended(batch, offset, count);
        }
    }

    private void trim(TrimCommand trim, PartitionLog log) throws IOException {
        long before = table(QueueTable.TYPE).limit(trim);
        if (trim.hasGapFrom()) {
            trimsGap(trim.getGapFrom(), before);
        }
        trim(log, before);
    }

    /** Call it before the trim, because readers take no lock. */
    void trimsGap(long from, long until) {
        trimmedGap = trimmedGap.after(from, until);
    }

    /** Deletes the records before an offset, from the tier and from the local log. */
    void trim(PartitionLog log, long beforeOffset) throws IOException {
        long before = Math.min(beforeOffset, stableOffset(log.nextOffset()));
        table(TierTable.TYPE).trim(before, nowMs);
        trimLocal(log, before);
    }

    /** The table lists an object before the local log loses its records, so readers always find them. */
    private void offload(TierCommand command, PartitionLog log) throws IOException {
        long limit = table(QueueTable.TYPE)
                .limit(TrimCommand.newBuilder()
                        .setBeforeOffset(stableOffset(log.nextOffset()))
                        .addAllQueueGroupIds(command.getOffload().getQueueGroupIdsList())
                        .setSparesSnapshotsFrom(0)
                        .build());
        trimLocal(log, table(TierTable.TYPE).apply(command, log.startOffset(), limit, nowMs));
    }

    private void trimLocal(PartitionLog log, long beforeOffset) {
        log.trim(beforeOffset);
        inOrder.forEach(table -> table.logTrimmed(log.startOffset()));
    }

    long firstOffset(PartitionLog log) {
        return table(TierTable.TYPE).firstOffset(log.startOffset());
    }

    /** Returns where the log ended at the latest split. */
    long split(long version, PartitionLog log) {
        if (version > split.getVersion()) {
            split = SplitState.newBuilder()
                    .setVersion(version)
                    .setOffset(log.nextOffset())
                    .build();
            admission.setKeysVersion(version);
        }
        return split.getOffset();
    }

    /** Continues a log that ends at {@code from} at {@code to}. The offsets in between do not count as records. */
    void skip(PartitionLog log, long from, long to) {
        if (log.nextOffset() == from && to > from) {
            log.skip(from, to);
            countAsSkipped(from, to);
        }
    }

    /** For offsets without records at the end of the log. */
    void countAsSkipped(long from, long until) {
        if (skipped.within(from, until) == 0) {
            skipped = skipped.with(from, until);
            table(QueueTable.TYPE).logSkipped(skipped);
        }
    }

    static boolean isInPayload(BatchHeader batch) {
        return !batch.hasScheduled() || batch.getScheduled().getInPayload();
    }

    static ByteBuffer payload(FrameId id, AppendCommand append, PartitionLog log) throws IOException {
        return append.getPayload().isEmpty()
                ? log.readPayload(id)
                : append.getPayload().asReadOnlyByteBuffer();
    }

    private static BatchHeader withScheduledBytes(BatchHeader batch, ByteBuffer payload, int position) {
        ByteString bytes = ByteString.copyFrom(payload.slice(payload.position() + position, batch.getSize()));
        return batch.toBuilder()
                .setScheduled(batch.getScheduled().toBuilder().setBatch(bytes))
                .build();
    }

    /** The end of a transaction concerns the log and all tables. */
    private void end(EndTransactionsCommand command, AppliedEntry entry, PartitionLog log) throws IOException {
        for (TransactionEnd end : command.getEndsList()) {
            List<OffsetRange> aborted = transactions.end(end, nowMs);
            if (!aborted.isEmpty()) {
                log.remove(aborted);
            }
            for (ReplicatedTable table : inOrder) {
                aborted.forEach(range -> table.recordsAborted(range.from(), range.until()));
                table.transactionEnded(end, entry);
            }
        }
    }

    // ---- what it holds

    /** The end of the log for readers of committed records. */
    long stableOffset(long logEnd) {
        return transactions.stableOffset(logEnd);
    }

    /** Roughly the heap that the tables take. */
    Map<StateKind, Long> heapBytes() {
        Map<StateKind, Long> bytes = new EnumMap<>(StateKind.class);
        tables.forEach(
                (id, table) -> bytes.merge(KINDS.getOrDefault(id, StateKind.OTHER), table.heapBytes(), Long::sum));
        return bytes;
    }

    /** See {@link ReplicatedTable#changedBytes}. Any thread. */
    long changedBytes() {
        return inOrder.stream().mapToLong(ReplicatedTable::changedBytes).sum();
    }

    /** The table of a component. */
    @SuppressWarnings("unchecked") // the loader of each type creates its table
    <T extends ReplicatedTable> T table(TableType<T> type) {
        ReplicatedTable table = tables.get(type.id());
        if (table == null) {
            throw new IllegalStateException("partitions have no table " + type.id());
        }
        return (T) table;
    }

    /** Any thread. */
    SkippedOffsets skipped() {
        return skipped;
    }

    /** Any thread. */
    TrimmedGap trimmedGap() {
        return trimmedGap;
    }

    /** How far the log has been compacted. */
    CompactionState compaction() {
        return compaction;
    }

    /** Any thread. */
    MirrorState mirror() {
        return mirror.state();
    }
}
