package io.holdfast.consensus.component;

import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;

/** The stamps and ends that a coordinator of transactions would send to a table. */
public final class Stamps {
    private Stamps() {}

    /** Its transactional id is {@code t} and the producer id. */
    public static TransactionStamp of(long producerId, long number) {
        return TransactionStamp.newBuilder()
                .setId("t" + producerId)
                .setProducerId(producerId)
                .setNumber(number)
                .build();
    }

    public static TransactionEnd end(TransactionStamp stamp, boolean commit) {
        return TransactionEnd.newBuilder()
                .setProducerId(stamp.getProducerId())
                .setNumber(stamp.getNumber())
                .setCommit(commit)
                .build();
    }
}
