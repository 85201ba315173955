package io.holdfast.node.gateway.kafka.log;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.WriteOutcome;

/** Finds the replicas that Kafka's clients read: those that this node leads. Others could be behind, and clients take that for lost records. */
final class LedReplicas {
    private LedReplicas() {}

    /** @throws Refusal if this node does not lead the partition, or there is none */
    static PartitionReplica find(ClusterState state, TopicPartition partition) {
        GroupId group = state.group(partition.getTopic(), partition.getPartition());
        PartitionReplica replica = state.replica(group);
        if (replica == null || !state.leads(replica)) {
            int leader = state.leader(group);
            throw Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, leader, state.apiAddress(leader));
        }
        return replica;
    }
}
