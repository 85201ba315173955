package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import java.util.List;
import java.util.Set;

/**
 * A partition in the input of the planner.
 *
 * @param nodes assigned nodes, with the preferred leader first
 * @param replicas number of replicas that it should have
 * @param moving whether an earlier change of its nodes is not complete yet
 * @param damaged nodes with a damaged replica, including one that is not deleted yet
 * @param stopped those of the damaged nodes whose replica no longer takes part in its group
 * @param behind nodes that answer, but whose replica is not in sync
 */
public record PlannedPartition(
        long topicId,
        int partition,
        List<Integer> nodes,
        int replicas,
        boolean moving,
        Set<Integer> damaged,
        Set<Integer> stopped,
        Set<Integer> behind) {
    GroupId group() {
        return GroupId.ofPartition(topicId, partition);
    }

    PlannedPartition on(List<Integer> others) {
        return new PlannedPartition(topicId, partition, others, replicas, moving, damaged, stopped, behind);
    }

    PlannedPartition settled() {
        return new PlannedPartition(topicId, partition, nodes, replicas, false, Set.of(), Set.of(), Set.of());
    }
}
