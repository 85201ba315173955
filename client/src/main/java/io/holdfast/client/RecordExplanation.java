package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a queue group has done with a record, and what it will do next.
 *
 * @param member who holds the record, or held it last; empty if nobody did
 * @param remaining time until the lease expires or the retry is due; null if neither applies
 * @param lastFailure reason that the consumer gave for the last failure; empty if it gave none
 * @param explanation the same in words, one sentence each
 * @param transactionHold whether an open transaction holds the record back, and why
 * @param transactionalId of that transaction; empty if there is none
 */
public record RecordExplanation(
        RecordPhase phase,
        int deliveryCount,
        int failureCount,
        String member,
        @Nullable Duration remaining,
        String lastFailure,
        List<String> explanation,
        TransactionHold transactionHold,
        String transactionalId) {
    /** Why a transaction holds a record back. */
    public enum TransactionHold {
        /** No transaction does. */
        NONE,
        /** The record belongs to the transaction. */
        UNCOMMITTED,
        /** An earlier record of the partition belongs to the transaction. */
        BEHIND,
        /** The transaction has accepted the record. */
        SETTLING
    }
}
