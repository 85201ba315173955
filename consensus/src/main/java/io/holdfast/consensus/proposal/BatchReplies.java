package io.holdfast.consensus.proposal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.stream.StreamRefusals;
import io.holdfast.internal.v1.BatchReply;
import io.holdfast.internal.v1.PartitionReply;
import io.holdfast.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Converts the results of applied batches into answers for callers. */
public final class BatchReplies {
    private static final Duration RETRY_AFTER = Duration.ofMillis(20);

    private BatchReplies() {}

    /** Answers the caller that appended the batch. */
    static void complete(
            BatchAppend append, CompletableFuture<AppendResult> result, PartitionReply answer, BatchReply batch) {
        switch (batch.getResult()) {
            case BATCH_RESULT_APPENDED, BATCH_RESULT_SCHEDULED ->
                result.complete(result(append, answer, batch, false, false));
            case BATCH_RESULT_DUPLICATE, BATCH_RESULT_DUPLICATE_ID ->
                result.complete(result(append, answer, batch, true, false));
            case BATCH_RESULT_DUPLICATE_OFFSET_UNKNOWN -> result.complete(result(append, answer, batch, true, true));
            default -> result.completeExceptionally(refusal(batch));
        }
    }

    private static AppendResult result(
            BatchAppend append, PartitionReply answer, BatchReply batch, boolean duplicate, boolean offsetUnknown) {
        return new AppendResult(
                batch.getFirstOffset(),
                append.recordCount() - batch.getAlreadyStored(),
                answer.getAppendTimeMs(),
                duplicate,
                offsetUnknown,
                batch.getAlreadyStored(),
                batch.hasDueMs() ? batch.getDueMs() : null,
                answer.getHighWatermark());
    }

    static Refusal refusal(BatchReply batch) {
        String expected = Long.toUnsignedString(batch.getExpected());
        return switch (batch.getResult()) {
            case BATCH_RESULT_FENCED ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_PRODUCER_FENCED,
                        "a newer instance of this producer has epoch " + expected
                                + ": stop, or open the producer again",
                        Map.of("epoch", expected));
            case BATCH_RESULT_GAP ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_SEQUENCE_GAP,
                        "send the batch with sequence " + expected + " first: it has not arrived",
                        batch.getMayResume()
                                ? Map.of("expected_sequence", expected, "may_resume", "true")
                                : Map.of("expected_sequence", expected));
            case BATCH_RESULT_UNKNOWN_PRODUCER ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER,
                        "open a new producer: the partition does not know this one, which must start at sequence 0");
            case BATCH_RESULT_FOREIGN_PRODUCER ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                        "open a new producer: another user has sent batches with the id of this one");
            case BATCH_RESULT_TRANSACTION_NOT_OPEN ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                        "send the records in a new transaction: this one has ended");
            case BATCH_RESULT_HAS_DUPLICATES ->
                Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again: another append just stored a record of this batch",
                        RETRY_AFTER);
            case BATCH_RESULT_ID_UNCOMMITTED ->
                Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "try again: an open transaction has a record with this message id",
                        RETRY_AFTER);
            case BATCH_RESULT_TOO_MANY_UNCOMMITTED ->
                Refusal.invalid("commit more often: open transactions may have " + expected
                        + " records in a stream, or message ids in a partition");
            case BATCH_RESULT_KEYS_MOVED ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_KEYS_MOVED,
                        "refresh the routes and choose the partition again: some keys now belong to another partition",
                        Map.of("keys_version", expected));
            case BATCH_RESULT_STREAM_REFUSAL -> StreamRefusals.of(batch.getStreamRefusal());
            case BATCH_RESULT_READ_ONLY -> Refusal.readOnly("the topic");
            case BATCH_RESULT_NOT_SCHEDULED ->
                Refusal.invalid("nothing to do: the record is no longer in the schedule");
            case BATCH_RESULT_OFFSET_MISMATCH ->
                Refusal.of(
                        ErrorReason.ERROR_REASON_EXPECTED_OFFSET_MISMATCH,
                        "read up to the end of the log and decide again: it ends at " + expected
                                + ", not at the expected offset",
                        Map.of("end_offset", expected));
            default -> Refusal.of(ErrorReason.ERROR_REASON_INTERNAL, "the replica answered " + batch.getResult());
        };
    }

    public static PartitionReply parse(ByteBuffer reply) {
        try {
            return PartitionReply.parseFrom(reply);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse the reply of the state machine", e);
        }
    }
}
