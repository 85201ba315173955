package io.holdfast.consensus.component;

import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;

/** Identifies a transaction in the tables of a partition. */
public record TransactionKey(long producerId, long number) {
    public static TransactionKey of(TransactionStamp stamp) {
        return new TransactionKey(stamp.getProducerId(), stamp.getNumber());
    }

    public static TransactionKey of(TransactionEnd end) {
        return new TransactionKey(end.getProducerId(), end.getNumber());
    }
}
