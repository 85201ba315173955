package io.holdfast.node.retention;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.TopicRow;

/** Keeps records from deletion for readers other than groups, such as MQTT sessions. */
public interface AwaitedRecords {
    /**
     * The offset before which the leader may delete records now. It does not block, so it can take several calls to reach {@code dueOffset}.
     *
     * @param dueOffset before which the settings of the topic and its groups let records go
     * @param byAge offset up to which age requires it
     * @param bySize offset up to which size requires it
     */
    long deletableUntil(TopicRow topic, PartitionReplica replica, long dueOffset, long byAge, long bySize);
}
