package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.TopicPartition;

/** The partitions that this node leads, for protocols whose clients find the leader themselves. Any thread. */
public final class LedPartitions {
    private final ClusterState state;
    private final AccessControl access;

    LedPartitions(NodeContext node) {
        this.state = node.state();
        this.access = node.access();
    }

    /**
     * The sequence that a partition expects from a producer. It is 0 if the partition does not know the producer in this epoch, and if a batch
     * of the caller would be refused anyway.
     */
    public long nextSequence(RequestContext context, TopicPartition partition, long producerId, int epoch) {
        if (!access.may(context.principal(), Need.topic(Action.ACTION_PUBLISH, partition.getTopic()))) {
            return 0;
        }
        try {
            PartitionReplica replica = state.replica(state.group(partition));
            return replica == null
                    ? 0
                    : replica.component(ReplicaProducers.class).nextSequence(producerId, epoch);
        } catch (Refusal e) {
            return 0;
        }
    }
}
