package io.holdfast.client;

import java.time.Instant;

/**
 * A record that its partition keeps until its delivery time.
 *
 * @param id cancels the record
 * @param record as it was sent
 */
public record ScheduledRecord(String id, int partition, Instant deliverAt, ProducerRecord record) {
    /** Whether the record waits for a decision instead of its time: see {@link ScheduleAdmin#listPrepared}. */
    public boolean isPrepared() {
        return record.isPrepared();
    }
}
