package io.holdfast.node.log;

import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.Record;
import java.util.List;
import java.util.function.Supplier;

/**
 * Records that this node publishes to one partition as their producer.
 *
 * @param header names the partition, and has no records
 * @param scheduled the same records with their due times; empty if they have none
 * @param sendIds one for each record, or empty if none has one. The partition stores only the first record with an id. Unlike a message id, it
 *     is no part of the record, so no copy or forwarded record has it
 * @param connections for the {@link ConnectionFence}, as they are at the time of an attempt
 */
public record NodeBatch(
        PublishRequest header,
        List<LogRecord> records,
        List<Record> scheduled,
        List<MessageId> sendIds,
        Supplier<List<ConnectionEpoch>> connections) {
    public NodeBatch withHeader(PublishRequest.Builder changed) {
        return new NodeBatch(changed.build(), records, scheduled, sendIds, connections);
    }

    boolean isScheduled() {
        return !scheduled.isEmpty();
    }

    /** The same batch for the call Publish. */
    public PublishRequest toRequest() {
        List<Record> all = isScheduled()
                ? scheduled
                : records.stream().map(RecordConversion::toApi).toList();
        return header.toBuilder().addAllRecords(all).build();
    }
}
