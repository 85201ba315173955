package io.holdfast.consensus.proposal;

import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.BatchResult;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Raft entry that restores batches of a backup into a log. */
public final class RestoredBatches {
    private RestoredBatches() {}

    /** @param skipFrom if the log ends at this offset, it skips to {@code firstOffset}; null if no gap is allowed */
    public static NewEntry entry(
            EntryEncoder encoder,
            @Nullable Long skipFrom,
            long firstOffset,
            long appendMs,
            List<ByteBuffer> batches,
            boolean indexesTimestamps) {
        AppendCommand.Builder append = AppendCommand.newBuilder().setBeginOffset(firstOffset);
        if (skipFrom != null) {
            append.setSkipFrom(skipFrom);
        }
        ByteBuffer payload = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        long offset = firstOffset;
        for (ByteBuffer batch : batches) {
            Terms terms = indexesTimestamps ? Terms.NONE.withTimestampOf(new RecordBatch(batch)) : Terms.NONE;
            append.addBatches(new BatchAppend(batch, null, terms.withExpectedOffset(offset))
                    .header().toBuilder().setRecordCount(new RecordBatch(batch).offsetCount()));
            payload.put(batch.duplicate());
            offset += new RecordBatch(batch).offsetCount();
        }
        payload.flip();
        // The entry has the time of the original append, because an entry can only advance a partition's clock.
        return encoder.encode(PartitionCommand.newBuilder().setNowMs(appendMs), append, payload);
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
