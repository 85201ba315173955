package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.Founder;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeStateRow;
import io.holdfast.internal.v1.NodesSection;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RemovedNodeRow;
import io.holdfast.v1.NodeState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The nodes of the cluster, the state that operators have set for each, and the nodes that were removed. Immutable.
 *
 * @param rows by node id
 * @param states of nodes that are not active, by node id
 * @param removed the latest removed nodes, oldest first
 * @param featureLevel see {@link FeatureLevel}; 0 before the first node registers
 * @param raisableSinceMs since when all nodes support a higher level; 0 if they do not
 */
public record ClusterNodes(
        NavigableMap<Integer, NodeRow> rows,
        NavigableMap<Integer, NodeStateRow> states,
        List<RemovedNodeRow> removed,
        int featureLevel,
        long raisableSinceMs)
        implements MetadataSection {
    private static final int REMOVED_KEPT = 1_000;

    public static final ClusterNodes EMPTY =
            new ClusterNodes(Collections.emptyNavigableMap(), Collections.emptyNavigableMap(), List.of(), 0, 0);

    static ClusterNodes of(MetadataImageRow snapshot) {
        NodesSection section = snapshot.getNodes();
        NavigableMap<Integer, NodeRow> byId = new TreeMap<>();
        section.getNodesList().forEach(row -> byId.put(row.getNodeId(), row));
        NavigableMap<Integer, NodeStateRow> statesById = new TreeMap<>();
        section.getStatesList().forEach(row -> statesById.put(row.getNodeId(), row));
        return new ClusterNodes(
                byId,
                statesById,
                List.copyOf(section.getRemovedList()),
                section.getFeatureLevel(),
                section.getRaisableSinceMs());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getNodesBuilder()
                .addAllNodes(rows.values())
                .addAllStates(states.values())
                .addAllRemoved(removed)
                .setFeatureLevel(featureLevel)
                .setRaisableSinceMs(raisableSinceMs);
    }

    /** The state that operators have set for a node; active by default. */
    public NodeState state(int nodeId) {
        NodeStateRow row = states.get(nodeId);
        return row == null ? NodeState.NODE_STATE_ACTIVE : row.getState();
    }

    /** Whether this node, with its current data, was removed from the cluster. */
    public boolean isRemoved(NodeRow node) {
        return removed.stream()
                .anyMatch(gone -> gone.getNodeId() == node.getNodeId()
                        && gone.getIncarnation().equals(node.getIncarnation()));
    }

    /** Whether a node is unknown, or a recovery has removed its data and it has not returned with an empty disk. */
    public boolean isLost(int nodeId) {
        NodeRow node = rows.get(nodeId);
        return node == null || isRemoved(node);
    }

    /** Completes a new partition's assignment: its nodes become the founders of the Raft group. */
    PartitionAssignment withFounders(PartitionAssignment assignment) {
        PartitionAssignment.Builder founded = assignment.toBuilder().clearFounders();
        for (int nodeId : assignment.getReplicaNodesList()) {
            NodeRow node = rows.get(nodeId);
            founded.addFounders(
                    Founder.newBuilder().setNodeId(nodeId).setIncarnation(node == null ? "" : node.getIncarnation()));
        }
        return founded.build();
    }

    ClusterNodes with(NodeRow node) {
        NavigableMap<Integer, NodeRow> changed = new TreeMap<>(rows);
        changed.put(node.getNodeId(), node);
        return new ClusterNodes(changed, states, removed, featureLevel, raisableSinceMs);
    }

    ClusterNodes withFeatureLevel(int level) {
        return new ClusterNodes(rows, states, removed, level, 0);
    }

    /** Begins or ends the time in which the level can be raised. It is 0 while a node below level 6 is a member, so all replicas agree. */
    ClusterNodes asOf(long nowMs) {
        boolean isRaisable = FeatureLevel.common(rows.values()) > Math.max(featureLevel, FeatureLevel.FIFTH);
        return isRaisable == (raisableSinceMs != 0)
                ? this
                : new ClusterNodes(rows, states, removed, featureLevel, isRaisable ? nowMs : 0);
    }

    ClusterNodes with(NodeStateRow state) {
        NavigableMap<Integer, NodeStateRow> changed = new TreeMap<>(states);
        if (state.getState() == NodeState.NODE_STATE_ACTIVE) {
            changed.remove(state.getNodeId());
        } else {
            changed.put(state.getNodeId(), state);
        }
        return new ClusterNodes(rows, changed, removed, featureLevel, raisableSinceMs);
    }

    ClusterNodes without(NodeRow node, long nowMs) {
        NavigableMap<Integer, NodeRow> fewer = new TreeMap<>(rows);
        fewer.remove(node.getNodeId());
        NavigableMap<Integer, NodeStateRow> fewerStates = new TreeMap<>(states);
        fewerStates.remove(node.getNodeId());
        return new ClusterNodes(fewer, fewerStates, removed, featureLevel, raisableSinceMs).withRemoved(node, nowMs);
    }

    /** Refuses this incarnation from now on. */
    ClusterNodes withRemoved(NodeRow node, long nowMs) {
        List<RemovedNodeRow> more =
                new ArrayList<>(removed.subList(Math.max(0, removed.size() - REMOVED_KEPT + 1), removed.size()));
        more.add(RemovedNodeRow.newBuilder()
                .setNodeId(node.getNodeId())
                .setIncarnation(node.getIncarnation())
                .setRemovedMs(nowMs)
                .build());
        return new ClusterNodes(rows, states, List.copyOf(more), featureLevel, raisableSinceMs);
    }
}
