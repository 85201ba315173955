package io.holdfast.node.health;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.v1.GroupCondition;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.ReplicaState;

/**
 * Counts the copies that a node may still get after a recovery. The planner assigns them a few at a time, so the replicas that the node has
 * do not tell whether it is done.
 */
final class MissingCopies {
    private MissingCopies() {}

    /** @param isReturning whether the node has not been ready since its start. A lost node can also be back before the recovery */
    static int of(ClusterState state, boolean isReturning) {
        MetadataImage image = state.image();
        int node = state.nodeId();
        boolean wasRemoved = image.clusterNodes().removed().stream().anyMatch(one -> one.getNodeId() == node);
        if (!(isReturning || wasRemoved)
                || image.clusterNodes().state(node) != NodeState.NODE_STATE_ACTIVE
                || !wasRecovered(image)) {
            return 0;
        }
        int missing = 0;
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                // A topic that was created on a lone survivor has one copy too.
                if ((isReturning || topic.getAssignments(p).hasRecovery())
                        && canUse(state.health().of(MetadataImage.group(topic, p)), node)) {
                    missing++;
                }
            }
        }
        return missing;
    }

    private static boolean wasRecovered(MetadataImage image) {
        return image.topicsIncludingDeleted().values().stream()
                .flatMap(topic -> topic.getAssignmentsList().stream())
                .anyMatch(PartitionAssignment::hasRecovery);
    }

    /** Whether the group lacks a voter, and waits for no operator to get it. */
    private static boolean canUse(GroupHealth group, int node) {
        return group.voters().size() < group.wanted()
                && !group.voters().contains(node)
                && (group.isAvailable() || group.condition() == GroupCondition.GROUP_CONDITION_RECOVERING)
                && group.nodes(ReplicaState.REPLICA_STATE_DOWN).isEmpty();
    }
}
