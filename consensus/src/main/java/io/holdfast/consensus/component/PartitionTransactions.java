package io.holdfast.consensus.component;

import io.holdfast.internal.v1.TransactionStamp;

/** The transactions of a partition, as a table sees them while it applies a command. Equal on every replica. */
public interface PartitionTransactions {
    /**
     * Makes the partition take part in a transaction, unless it does so already. Every table then learns of the transaction's {@link
     * ReplicatedTable#transactionEnded end}.
     *
     * @return false if the transaction has ended. The write must then be refused
     */
    boolean join(TransactionStamp stamp);

    /** Whether the producer has an open transaction in this partition. */
    boolean hasOpen(long producerId);

    /** The first offset of the oldest open transaction, or {@code logEnd} if no open transaction has records here. */
    long stableOffset(long logEnd);
}
