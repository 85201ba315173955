package io.holdfast.node.log;

import io.holdfast.record.LogRecord;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.Record;
import java.util.List;

/**
 * Records that this node publishes to one partition as their producer.
 *
 * @param header names the partition, and has no records
 * @param scheduled the same records with their due times; empty if they have none
 */
public record NodeBatch(PublishRequest header, List<LogRecord> records, List<Record> scheduled) {
    public NodeBatch withHeader(PublishRequest.Builder changed) {
        return new NodeBatch(changed.build(), records, scheduled);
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
