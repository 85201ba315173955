package io.holdfast.consensus.schedule;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.record.RecordBatch;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A scheduled record.
 *
 * @param row its batch, and then its terms for the relay
 */
public record ScheduledRecord(SchedulePosition position, ByteBuffer row) {
    /** A batch that contains only this record. */
    public ByteBuffer batch() {
        return row.duplicate().limit(RecordBatch.sizeAt(row));
    }

    /** What the leader has decided about bound queues when it accepted the record; may be empty. */
    public RelayTerms relay() {
        try {
            return RelayTerms.parseFrom(row.duplicate().position(RecordBatch.sizeAt(row)));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
