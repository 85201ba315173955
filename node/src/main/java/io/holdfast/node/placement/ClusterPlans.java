package io.holdfast.node.placement;

import io.holdfast.consensus.metadata.ClusterNodes;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** Converts the metadata to the input of the {@link Planner}. */
public final class ClusterPlans {
    private static final int SYSTEM_REPLICAS = 3;

    private ClusterPlans() {}

    /**
     * @param isDown whether a node does not answer; such a node gets no new replicas
     * @param gaveUp the reason to replace the replicas of a node that does not answer; empty to keep them
     */
    public static List<PlannedNode> nodes(MetadataImage image, IntPredicate isDown, IntFunction<String> gaveUp) {
        List<PlannedNode> nodes = new ArrayList<>();
        ClusterNodes cluster = image.clusterNodes();
        for (NodeRow row : image.nodes().values()) {
            int id = row.getNodeId();
            NodeState state = cluster.state(id);
            boolean up = !isDown.test(id) && !cluster.isLost(id);
            String leaving = leaving(id, state);
            nodes.add(new PlannedNode(
                    id,
                    row.getRack(),
                    up && state == NodeState.NODE_STATE_ACTIVE,
                    up,
                    leaving.isEmpty() ? gaveUp.apply(id) : leaving));
        }
        return nodes;
    }

    private static String leaving(int id, NodeState state) {
        return switch (state) {
            case NODE_STATE_DRAINING -> "node " + id + " is being drained";
            case NODE_STATE_REMOVING -> "node " + id + " is being removed";
            default -> "";
        };
    }

    /** All partitions, in a stable order, as if no replica were damaged or behind. */
    public static List<PlannedPartition> partitions(MetadataImage image) {
        return partitions(image, group -> Set.of(), group -> Set.of(), group -> Set.of());
    }

    /**
     * All partitions, in a stable order.
     *
     * @param damagedOn nodes whose replica of a partition is damaged
     * @param stoppedOn those of them whose replica has stopped
     * @param behindOn nodes that answer, but whose replica is not in sync
     */
    static List<PlannedPartition> partitions(
            MetadataImage image,
            Function<GroupId, Set<Integer>> damagedOn,
            Function<GroupId, Set<Integer>> stoppedOn,
            Function<GroupId, Set<Integer>> behindOn) {
        List<PlannedPartition> partitions = new ArrayList<>();
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                PartitionAssignment assignment = topic.getAssignments(p);
                partitions.add(new PlannedPartition(
                        topic.getTopicId(),
                        p,
                        assignment.getReplicaNodesList(),
                        replicas(image, topic, assignment),
                        assignment.getUnconfirmedChange() != 0,
                        damagedOn.apply(MetadataImage.group(topic, p)),
                        stoppedOn.apply(MetadataImage.group(topic, p)),
                        behindOn.apply(MetadataImage.group(topic, p))));
            }
        }
        return partitions;
    }

    /** The number of replicas that a partition should have. Shards get more as the cluster grows, and keep them. */
    private static int replicas(MetadataImage image, TopicRow topic, PartitionAssignment assignment) {
        if (!TopicRole.SHARD.isOf(topic)) {
            return topic.getReplicas();
        }
        int active = (int) image.nodes().keySet().stream()
                .filter(node -> image.clusterNodes().state(node) == NodeState.NODE_STATE_ACTIVE)
                .count();
        // A shard that has recovered by itself had all its replicas, and takes no writes with one.
        int odd = Recoveries.isLossless(assignment) ? SYSTEM_REPLICAS : active % 2 == 0 ? active - 1 : active;
        return Math.max(
                Math.max(topic.getReplicas(), assignment.getReplicaNodesCount()), Math.min(SYSTEM_REPLICAS, odd));
    }
}
