package io.holdfast.node.metadata;

import io.holdfast.v1.GroupCondition;
import io.holdfast.v1.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The health of one Raft group at one moment.
 *
 * @param replicas by node, in the order of placement; with those that arrive or leave
 * @param voters the nodes of which the group needs a majority. A node that lost its data is one of them, but cannot vote
 * @param wanted how many replicas the group should have
 */
public record GroupHealth(Map<Integer, ReplicaState> replicas, Set<Integer> voters, int wanted) {
    /** The nodes whose replicas are up, vote and have caught up. */
    public List<Integer> inSync() {
        return nodes(ReplicaState.REPLICA_STATE_IN_SYNC);
    }

    public List<Integer> nodes(ReplicaState state) {
        return replicas.keySet().stream()
                .filter(node -> replicas.get(node) == state)
                .toList();
    }

    /** Whether a majority is in sync, so that the group can commit entries. */
    public boolean isAvailable() {
        return isMajority(votersIn(ReplicaState.REPLICA_STATE_IN_SYNC));
    }

    /** Whether a majority takes part in the group, so that a replica that is behind can catch up. */
    public boolean canReplicate() {
        return isMajority(votersIn(ReplicaState.REPLICA_STATE_IN_SYNC) + votersIn(ReplicaState.REPLICA_STATE_BEHIND));
    }

    public GroupCondition condition() {
        if (isAvailable()) {
            return votersIn(ReplicaState.REPLICA_STATE_IN_SYNC) < wanted
                    ? GroupCondition.GROUP_CONDITION_UNDER_REPLICATED
                    : GroupCondition.GROUP_CONDITION_HEALTHY;
        }
        if (voters.isEmpty()) { // this node does not know them yet
            return GroupCondition.GROUP_CONDITION_RECOVERING;
        }
        int withData = voters.size() - votersIn(ReplicaState.REPLICA_STATE_EMPTY);
        if (!isMajority(withData)) {
            return GroupCondition.GROUP_CONDITION_MAJORITY_LOST;
        }
        int up = withData - votersIn(ReplicaState.REPLICA_STATE_DOWN) - votersIn(ReplicaState.REPLICA_STATE_DAMAGED);
        return isMajority(up)
                ? GroupCondition.GROUP_CONDITION_RECOVERING
                : GroupCondition.GROUP_CONDITION_MAJORITY_DOWN;
    }

    private int votersIn(ReplicaState state) {
        int count = 0;
        for (int node : voters) {
            count += replicas.get(node) == state ? 1 : 0;
        }
        return count;
    }

    private boolean isMajority(int count) {
        return 2 * count > voters.size();
    }
}
