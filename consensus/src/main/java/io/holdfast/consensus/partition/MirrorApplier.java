package io.holdfast.consensus.partition;

import io.holdfast.consensus.dedup.DedupTable;
import io.holdfast.consensus.dedup.KnownId;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.relay.RelayTable;
import io.holdfast.consensus.tier.TierTable;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.MirrorDiscard;
import io.holdfast.internal.v1.MirrorFence;
import io.holdfast.internal.v1.MirrorIds;
import io.holdfast.internal.v1.MirrorNumbers;
import io.holdfast.internal.v1.MirrorState;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.storage.log.AcceptedBatch;
import io.holdfast.storage.log.FrameId;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Applies the commands of a mirror, as a part of {@link PartitionState}. Only the apply thread calls it, except for {@link #state}. */
final class MirrorApplier {
    /** Shorter gaps come from compaction and Kafka's markers. They are too many to store. */
    private static final long STORED_GAP_MIN = 1 << 16;

    private final PartitionState partition;
    private final StreamApplier stream;
    private volatile MirrorState state;

    MirrorApplier(PartitionState partition, StreamApplier stream, MirrorState stored) {
        this.stream = stream;
        this.partition = partition;
        state = stored;
    }

    MirrorState state() {
        return state;
    }

    private boolean isReadOnly() {
        return state.getReadOnly();
    }

    void fence(MirrorFence fence, PartitionLog log, long nowMs) {
        if (fence.getEpoch() <= state.getEpoch()) {
            return;
        }
        if (fence.getReadOnly()) {
            follow(fence.getEpoch(), log, nowMs);
            return;
        }
        long end = log.nextOffset();
        state = MirrorState.newBuilder()
                .setEpoch(fence.getEpoch())
                .setPromotedAt(end)
                .build();
        forgetUnsafeNumbers();
        partition.split(fence.getKeysVersion(), log);
        partition.skip(log, end, end + fence.getSkip());
        if (fence.getSkip() == 0) { // the source has taken over what was unrelayed at the demotion
            partition.table(RelayTable.TYPE).forgetBefore(end);
        }
    }

    private void follow(long epoch, PartitionLog log, long nowMs) {
        if (!isReadOnly()) { // the numbers stay for the other cluster to copy
            partition.table(ProducerTable.TYPE).unmarkCopiedNumbers();
        }
        long appendMs = isReadOnly() || log.nextOffset() == 0 ? state.getAppendMs() : nowMs;
        state = state.toBuilder()
                .setEpoch(epoch)
                .setReadOnly(true)
                .setAppendMs(appendMs)
                .build();
    }

    /** Applies all of the command or nothing, so two mirrors can send the same records. */
    void copy(FrameId id, AppendCommand append, PartitionLog log, long nowMs, PartitionReply.Builder reply)
            throws IOException {
        MirrorCopy copy = append.getMirror();
        if (copy.getEpoch() < state.getEpoch() || copy.getFromOffset() != log.nextOffset()) {
            append.getBatchesList()
                    .forEach(batch -> reply.addBatchesBuilder().setResult(BatchResult.BATCH_RESULT_OFFSET_MISMATCH));
            if (append.getBatchesCount() > 0) {
                log.apply(id, 0, List.of());
            }
            return;
        }
        follow(copy.getEpoch(), log, nowMs);
        if (append.getBatchesCount() > 0) {
            List<AcceptedBatch> accepted = accept(append.getBatchesList(), log.nextOffset(), reply);
            if (copy.getIdsWindowMs() > 0) {
                learnIds(PartitionState.payload(id, append, log), accepted, log.nextOffset(), copy.getIdsWindowMs());
            }
            log.apply(id, 0, accepted);
        }
        if (copy.getNextOffset() - log.nextOffset() < STORED_GAP_MIN) {
            log.skip(log.nextOffset(), copy.getNextOffset());
        } else {
            partition.skip(log, log.nextOffset(), copy.getNextOffset());
        }
        if (copy.hasGapFrom()) {
            partition.trimsGap(copy.getGapFrom(), copy.getStartOffset());
        }
        startAt(copy.getStartOffset(), log);
    }

    private List<AcceptedBatch> accept(List<BatchHeader> batches, long end, PartitionReply.Builder reply)
            throws IOException {
        List<AcceptedBatch> accepted = new ArrayList<>();
        long offset = end;
        long appendMs = state.getAppendMs();
        int position = 0;
        for (BatchHeader batch : batches) {
            offset += batch.getGapBefore();
            appendMs = Math.max(appendMs, batch.getAppendMs());
            accepted.add(new AcceptedBatch(
                    position,
                    batch.getSize(),
                    batch.getRecordCount(),
                    0,
                    batch.getCrc(),
                    batch.getGapBefore(),
                    appendMs));
            stream.appended(batch, stream.decode(batch, position), 0, offset, appendMs);
            partition.batchAppended(batch, offset, batch.getRecordCount());
            reply.addBatchesBuilder()
                    .setResult(BatchResult.BATCH_RESULT_APPENDED)
                    .setFirstOffset(offset);
            offset += batch.getRecordCount();
            position += batch.getSize();
        }
        state = state.toBuilder().setAppendMs(appendMs).build();
        return accepted;
    }

    /** The entry has no room for the hashes of all its records, so each replica computes them. */
    private void learnIds(ByteBuffer payload, List<AcceptedBatch> batches, long end, long windowMs) throws IOException {
        DedupTable ids = partition.table(DedupTable.TYPE);
        long offset = end;
        for (AcceptedBatch batch : batches) {
            offset += batch.gapBefore();
            ByteBuffer bytes = payload.slice(payload.position() + batch.positionInPayload(), batch.batchBytes());
            ids.copy(CopiedIds.of(bytes, batch.laterMs(), offset, null), state.getAppendMs(), windowMs);
            offset += batch.recordCount();
        }
        ids.flush(state.getAppendMs(), windowMs);
    }

    private void startAt(long start, PartitionLog log) throws IOException {
        long end = log.nextOffset();
        if (start > end && end > 0) {
            state = state.toBuilder().setMissed(state.getMissed() + start - end).build();
        }
        if (start > partition.firstOffset(log)) {
            log.skip(end, start);
            partition.trim(log, start);
        }
    }

    void copy(MirrorNumbers copy, long nowMs) {
        if (copy.getEpoch() >= state.getEpoch()) {
            partition.table(ProducerTable.TYPE).replaceNumbers(copy.getNumbers(), nowMs);
            if (!isReadOnly()) {
                forgetUnsafeNumbers();
            }
        }
    }

    void copy(MirrorIds copy, long nowMs) throws IOException {
        if (copy.getEpoch() >= state.getEpoch()) {
            DedupTable ids = partition.table(DedupTable.TYPE);
            ids.copy(copy.getIdsList().stream().map(KnownId::of).toList(), nowMs, copy.getWindowMs());
            ids.flush(nowMs, copy.getWindowMs());
        }
    }

    /**
     * A number that is too high drops new records. One from before the demotion can be, because its producer may have begun again in the
     * other cluster. So can one whose record was not copied.
     */
    private void forgetUnsafeNumbers() {
        partition
                .table(ProducerTable.TYPE)
                .forgetNumbers(number -> !number.getCopied() || number.getEndOffset() > state.getPromotedAt());
    }

    /** Has no effect if one of the records is in the tier, because objects never change. */
    void discard(MirrorDiscard discard, PartitionLog log, long nowMs) throws IOException {
        if (Math.max(discard.getFromOffset(), partition.firstOffset(log)) < log.startOffset()) {
            return;
        }
        if (isReadOnly() && discard.getEpoch() == state.getEpoch() && discard.getUntilOffset() == log.nextOffset()) {
            OffsetRange range = new OffsetRange(discard.getFromOffset(), discard.getUntilOffset());
            log.remove(List.of(range));
            partition.table(TierTable.TYPE).cancelIntent(nowMs);
            partition.countAsSkipped(range.from(), range.until());
            partition.table(DedupTable.TYPE).discard(range.from()); // or a record sent again would count as stored
            partition.table(ProducerTable.TYPE).forgetNumbers(number -> number.getEndOffset() > range.from());
        }
    }

    /** The lost entries may have promoted the partition. If they have not, the metadata still refuse writes. */
    void recovered() {
        state = state.toBuilder().clearReadOnly().build();
    }
}
