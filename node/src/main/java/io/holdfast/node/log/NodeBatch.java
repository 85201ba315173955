package io.holdfast.node.log;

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
 * @param connections for the {@link ConnectionFence}, as they are at the time of an attempt
 */
public record NodeBatch(
        PublishRequest header,
        List<LogRecord> records,
        List<Record> scheduled,
        Supplier<List<ConnectionEpoch>> connections) {
    public NodeBatch withHeader(PublishRequest.Builder changed) {
        return new NodeBatch(changed.build(), records, scheduled, connections);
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
