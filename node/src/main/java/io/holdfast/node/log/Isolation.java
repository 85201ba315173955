package io.holdfast.node.log;

import io.holdfast.consensus.partition.PartitionReplica;

/** Whether a reader gets the records of open transactions, and so where the log ends for it. No reader gets aborted records. */
public enum Isolation {
    COMMITTED,
    UNCOMMITTED;

    public static Isolation of(boolean isUncommitted) {
        return isUncommitted ? UNCOMMITTED : COMMITTED;
    }

    /** The first offset that the reader cannot read yet. */
    public long end(PartitionReplica replica) {
        return this == COMMITTED ? replica.stableOffset() : replica.highWatermark();
    }

    /** See {@link PartitionReplica#whenReadable}. */
    public Runnable whenReadable(PartitionReplica replica, long offset, Runnable wake) {
        return this == COMMITTED ? replica.whenReadable(offset, wake) : replica.whenAppended(offset, wake);
    }
}
