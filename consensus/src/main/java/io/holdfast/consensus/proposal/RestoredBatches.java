package io.holdfast.consensus.proposal;

import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Raft entry that restores batches of a backup or a mirror into a log. */
public final class RestoredBatches {

    private RestoredBatches() {}

    /** @param gapBefore number of offsets before the batch that get no records */
    public record Placed(ByteBuffer bytes, int gapBefore, long appendMs) {}

    /** @param skipFrom if the log ends at this offset, it skips to {@code firstOffset}; null if no gap is allowed */
    public static NewEntry entry(
            EntryEncoder encoder, @Nullable Long skipFrom, long firstOffset, long appendMs, List<Placed> batches) {
        AppendCommand.Builder append =
                AppendCommand.newBuilder().setBeginOffset(firstOffset).setStopsAtRefusal(true);
        if (skipFrom != null) {
            append.setSkipFrom(skipFrom).setStoresGap(true);
        }
        ByteBuffer payload = addBatches(append, firstOffset, appendMs, batches);
        // The entry has the time of the original append, because an entry can only advance a partition's clock.
        return encoder.encode(PartitionCommand.newBuilder().setNowMs(appendMs), append, payload);
    }

    /** The entry for the batches of a mirror. Live subscribers get those from this append time on. */
    public static NewEntry entry(EntryEncoder encoder, MirrorCopy copy, List<Placed> batches, long liveFromMs) {
        AppendCommand.Builder append = AppendCommand.newBuilder().setMirror(copy);
        ByteBuffer payload = addBatches(append, copy.getFromOffset(), 0, batches);
        append.getBatchesBuilderList().forEach(batch -> batch.setSkipLive(batch.getAppendMs() < liveFromMs));
        return encoder.encode(PartitionCommand.newBuilder(), append, payload);
    }

    /** Returns their bytes. */
    private static ByteBuffer addBatches(
            AppendCommand.Builder append, long firstOffset, long appendMs, List<Placed> batches) {
        ByteBuffer payload = ByteBuffer.allocate(
                batches.stream().mapToInt(one -> one.bytes.remaining()).sum());
        long offset = firstOffset;
        for (Placed one : batches) {
            RecordBatch batch = new RecordBatch(one.bytes);
            Terms terms = Terms.NONE.withTimestampOf(batch);
            append.addBatches(new BatchAppend(one.bytes, null, terms.withExpectedOffset(offset))
                    .header().toBuilder()
                            .setRecordCount(batch.offsetCount())
                            .setGapBefore(one.gapBefore)
                            .setAppendMs(one.appendMs > appendMs ? one.appendMs : 0));
            payload.put(one.bytes.duplicate());
            offset += (long) one.gapBefore + batch.offsetCount();
        }
        return payload.flip();
    }

    /** The new end offset of the log. Either all batches were appended, or the first one was refused. */
    public static long end(PartitionReply reply) {
        for (BatchReply batch : reply.getBatchesList()) {
            if (batch.getResult() != BatchResult.BATCH_RESULT_APPENDED) {
                throw BatchReplies.refusal(batch);
            }
        }
        return reply.getHighWatermark();
    }
}
