package io.holdfast.consensus.transaction;

import io.holdfast.internal.v1.TransactionStamp;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that has written to a partition, and whose end the partition does not know yet.
 *
 * @param firstOffset of its first record; null if it has only staged offsets or settlements here
 */
public record OpenTransaction(
        TransactionStamp stamp, @Nullable Long firstOffset) {}
