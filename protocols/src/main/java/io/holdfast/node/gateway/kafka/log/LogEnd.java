package io.holdfast.node.gateway.kafka.log;

import io.holdfast.node.gateway.kafka.wire.ClientSoftware;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The end of a log that a Kafka client gets. Aborted records leave a gap, which can be at the end of a log. Some programs read until their
 * position is the end, and must not wait for ever there.
 */
enum LogEnd {
    /** The client gets the true end, and a marker that takes it over the gap. */
    BEHIND_GAP,
    /** The client gets the offset after the last record as the end. kafka-python 2.0 would give a marker to its program as a record. */
    BEFORE_GAP;

    static LogEnd of(ClientSoftware client) {
        return client.isNamed() ? BEHIND_GAP : BEFORE_GAP;
    }

    /** @param recordsEnd finds the offset after the last record below an offset */
    long shown(long end, LongUnaryOperator recordsEnd) {
        return this == BEHIND_GAP ? end : recordsEnd.applyAsLong(end);
    }

    /**
     * What Kafka has at the end of a transaction: clients skip it, and continue at this offset. A batch without records would do, but librdkafka
     * fails after ten of them.
     */
    static MemoryRecords markerBefore(long offset) {
        return MemoryRecords.withEndTransactionMarker(
                offset - 1,
                0,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                0,
                (short) 0,
                new EndTransactionMarker(ControlRecordType.COMMIT, 0));
    }
}
