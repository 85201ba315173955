package io.holdfast.node.deletion;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;

/** Finds the records that {@link Holder#SESSION} needs. Only a protocol can read the positions of its sessions. Any thread. */
public interface SessionNeeds {
    /** The answer for a partition that no session can read. */
    long NONE = RecordHolders.NONE;

    /**
     * An offset before which no session needs a record. It does not block, so it can take several calls to reach {@code dueOffset}.
     *
     * @param yieldedOffset the records before it go even if a session needs them
     * @param dueOffset the records before it go unless a session needs them
     */
    long firstNeeded(TopicRow topic, PartitionReplica replica, long yieldedOffset, long dueOffset);
}
