package io.holdfast.node.log.producer;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.node.request.Errors;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.subject.PlacingKey;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way to a topic.
 *
 * @param subject null for the message of a declared queue
 * @param record as it is stored, with the headers of its subjects
 * @param scheduled the request's record if it has a due time, which a header alone does not give it
 * @param sendId see {@link io.holdfast.node.log.NodeBatch}
 * @param onResult called once, with the place or the error
 * @param isResultQuick whether {@code onResult} of a stored message neither blocks nor takes long, so that a thread of Raft may call it
 * @param ticket null if the failure of an earlier message does not concern this one
 * @param placement null if the key chooses the partition, and the sender serves subscribers and bound queues itself
 */
record PendingRecord(
        @Nullable Subject subject,
        LogRecord record,
        @Nullable Record scheduled,
        MessageId sendId,
        Consumer<PublishResult> onResult,
        boolean isResultQuick,
        PublisherOrder.@Nullable Ticket ticket,
        @Nullable Placement placement) {
    /**
     * The partition that a client has chosen. The record counts as published to the topic, so it reaches subscribers from the log.
     *
     * @param isFirst false if the record must share the batch of the record before it, so that all of a send are stored or none
     */
    record Placement(int partition, boolean isFirst) {}

    PendingRecord withOnResult(Consumer<PublishResult> other) {
        return new PendingRecord(subject, record, scheduled, sendId, other, isResultQuick, ticket, placement);
    }

    boolean mayBeginBatch() {
        return placement == null || placement.isFirst;
    }

    /** Whether one batch can have both. */
    boolean isLike(PendingRecord other) {
        return isScheduled() == other.isScheduled() && (placement == null) == (other.placement == null);
    }

    /** What chooses the partition. */
    byte[] key() {
        return PlacingKey.of(record.key(), subject);
    }

    int bytesInBatch() {
        return RecordBatchBuilder.sizeInBytesMax(record);
    }

    /** See {@link PublisherOrder.Ticket#interruption}. */
    @Nullable
    Refusal interruption() {
        return ticket == null ? null : ticket.interruption();
    }

    void fail(ItemError error) {
        if (ticket != null) {
            ticket.refused(Errors.refusal(error));
        }
        onResult.accept(PublishResult.newBuilder().setError(error).build());
    }

    boolean isScheduled() {
        return scheduled != null;
    }
}
