package io.holdfast.protocols.kafka;

import org.jspecify.annotations.Nullable;

/**
 * A producer that a partition remembers, as Kafka's tools show it.
 *
 * @param lastMs when its last batch was appended
 * @param open null unless it has records of an open transaction in the partition
 */
public record ProducerView(
        long id,
        int epoch,
        long nextSequence,
        long lastMs,
        @Nullable Open open) {
    /** @param transactionalId for calls of TransactionService. The caller may not be permitted to see it */
    public record Open(String transactionalId, long number, long firstOffset) {}
}
