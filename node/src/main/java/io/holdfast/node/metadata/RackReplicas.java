package io.holdfast.node.metadata;

import static io.holdfast.v1.ReplicaState.REPLICA_STATE_IN_SYNC;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses who serves a reader in its own rack, for all protocols. Only replicas that are in sync do, or the reader could stay behind for ever. Any thread. */
public final class RackReplicas {
    private RackReplicas() {}

    /** This node if it qualifies, or else the first one; 0 if the rack has no replica that is in sync and stays. */
    public static int replicaIn(ClusterState state, GroupId group, String rack) {
        PartitionAssignment partition = rack.isEmpty() ? null : state.image().partition(group);
        if (partition == null) {
            return 0;
        }
        int found = 0;
        for (int node : partition.getReplicaNodesList()) {
            if ((found == 0 || node == state.nodeId())
                    && isIn(state, node, rack)
                    && !partition.getArrivingNodesList().contains(node)
                    && state.health().reportedState(group, node) == REPLICA_STATE_IN_SYNC
                    && !state.disks().standsAside(node, group)) {
                found = node;
            }
        }
        return found;
    }

    /** For a reader of many partitions: any healthy node of the rack; 0 if there is none, or if this node is in that rack. */
    public static int otherNodeIn(ClusterState state, String rack) {
        if (rack.isEmpty() || state.isInRack(rack)) {
            return 0;
        }
        List<Integer> healthy = state.image().nodes().values().stream()
                .filter(node -> node.getRack().equals(rack))
                .map(NodeRow::getNodeId)
                .filter(node -> state.health().isReady(node)
                        && state.health().report(node).getReplicasCount() == 0)
                .toList();
        return healthy.isEmpty() ? 0 : healthy.get(ThreadLocalRandom.current().nextInt(healthy.size()));
    }

    /** Whether this node has a replica that is in sync, and reaches another node that leads it. */
    static boolean followsInSync(ClusterState state, GroupId group) {
        int leader = state.leader(group);
        return replicaIn(state, group, rackOf(state, state.nodeId())) == state.nodeId()
                && leader != state.nodeId()
                && state.health().ofNode(leader) == REPLICA_STATE_IN_SYNC
                && !isCutOff(state, group);
    }

    /** Whether this node misses a majority of the replicas. Its readers may reach them. */
    public static boolean isCutOff(ClusterState state, GroupId group) {
        return MissingMajority.isMissing(state.health().of(group));
    }

    private static String rackOf(ClusterState state, int node) {
        NodeRow row = state.image().nodes().get(node);
        return row == null ? "" : row.getRack();
    }

    static boolean isIn(ClusterState state, int node, String rack) {
        return rackOf(state, node).equals(rack);
    }
}
