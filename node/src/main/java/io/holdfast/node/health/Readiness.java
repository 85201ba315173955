package io.holdfast.node.health;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.GroupHealth;
import io.holdfast.v1.GroupCondition;
import io.holdfast.v1.ReplicaState;
import java.util.List;

/**
 * Decides whether a node is ready: whether the cluster can count on it, so that the next node may stop. Only what the node has missed while
 * it was away counts. Other trouble can affect all nodes at once, and a load balancer would then have none left.
 */
public final class Readiness {
    /** Begins each reason of a node that serves already. */
    public static final String CATCHING_UP = "catching up: ";

    private Readiness() {}

    /**
     * Empty if the node is ready. Each caller may read the reason, so it names no topic.
     *
     * @param lacksMajority whether the node has not reached a majority since its start, or is cut off
     * @param awaited the replicas that have not caught up since the node was away
     * @param missingCopies see {@link MissingCopies}
     */
    static String whyNot(ClusterState state, boolean lacksMajority, List<GroupId> awaited, int missingCopies) {
        GroupHealth metadata = state.health().of(GroupId.METADATA);
        if (metadata.condition() == GroupCondition.GROUP_CONDITION_MAJORITY_LOST
                && metadata.replicas().get(state.nodeId()) != ReplicaState.REPLICA_STATE_EMPTY) {
            return ""; // waiting cannot help, and operators must reach the survivor
        }
        if (lacksMajority) {
            return CATCHING_UP + "waiting for a majority of the nodes to confirm the metadata";
        }
        if (awaited.contains(GroupId.METADATA)) {
            return CATCHING_UP + "the metadata of this node are not in sync yet";
        }
        if (missingCopies > 0) {
            return CATCHING_UP + missingCopies + " partitions still get their copies after a recovery";
        }
        long left = awaited.stream()
                .filter(group -> waitsFor(state.health().of(group), state.nodeId()))
                .count();
        return left == 0 ? "" : CATCHING_UP + left + " replicas of this node are not in sync yet";
    }

    static boolean waitsFor(GroupHealth group, int node) {
        return switch (group.replicas().getOrDefault(node, ReplicaState.REPLICA_STATE_UNSPECIFIED)) {
            case REPLICA_STATE_EMPTY -> group.condition() != GroupCondition.GROUP_CONDITION_MAJORITY_LOST;
            // A move does not weaken a group. A topic that grows from one replica has copies on all nodes at once.
            case REPLICA_STATE_JOINING ->
                group.condition() == GroupCondition.GROUP_CONDITION_UNDER_REPLICATED
                        && group.voters().size() > 1;
            case REPLICA_STATE_BEHIND ->
                group.isAvailable() || group.condition() == GroupCondition.GROUP_CONDITION_RECOVERING;
            case REPLICA_STATE_IN_SYNC, REPLICA_STATE_LEADERLESS -> group.canReplicate();
            default -> false;
        };
    }
}
