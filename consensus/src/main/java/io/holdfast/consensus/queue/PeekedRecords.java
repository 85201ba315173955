package io.holdfast.consensus.queue;

import io.holdfast.record.LogRecord;
import io.holdfast.v1.RecordPhase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Unsettled records of a group, by offset.
 *
 * @param nextOffset offset to continue at; -1 if there are no more records
 */
public record PeekedRecords(List<Peeked> records, long nextOffset) {
    static final long NO_MORE = -1;

    /**
     * One unsettled record.
     *
     * @param member the current or last holder of its lease; empty if it was never leased
     * @param remainingMs time until the lease ends or the retry is due; 0 if neither applies
     * @param heldMs how long a lease has lasted that does not expire; otherwise 0
     * @param lastFailureMs 0 if it has not failed
     * @param appendMs 0 if {@code record} is null
     * @param record null if the log no longer has it
     */
    public record Peeked(
            long offset,
            RecordPhase phase,
            int delivered,
            int failed,
            String member,
            long remainingMs,
            long heldMs,
            String lastFailure,
            long lastFailureMs,
            long appendMs,
            @Nullable LogRecord record) {}
}
