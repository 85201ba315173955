package io.holdfast.consensus.queue;

import io.holdfast.record.LogRecord;

/**
 * A record that is leased to a member.
 *
 * @param delivered number of deliveries, including this one
 * @param failed number of earlier failures
 * @param alone whether the member gets no other record until this one is settled, because the record may have crashed its last consumer
 * @param follows whether the lease also has an earlier record of its key: see {@link KeyRuns}
 * @param number of the delivery; 0 unless the group consumes a stream
 */
public record LeasedRecord(
        long offset,
        long appendMs,
        LogRecord record,
        long leaseId,
        long leaseMs,
        int delivered,
        int failed,
        boolean alone,
        boolean follows,
        long number) {}
