package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataVoters;
import io.holdfast.node.metadata.MissingMajority;
import io.holdfast.node.metadata.NodeDisk;
import io.holdfast.node.placement.ClusterPlans;
import io.holdfast.node.placement.PlannedChange;
import io.holdfast.node.placement.PlannedNode;
import io.holdfast.node.placement.PlannedPartition;
import io.holdfast.node.placement.Planner;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.NodeState;
import io.holdfast.v1.ReplicaMove;
import io.holdfast.v1.SetNodeStateResponse;
import io.holdfast.v1.TopicPartition;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes what would move if the state of a node changed. */
final class NodePlans {
    private NodePlans() {}

    /** All moves until no further change is needed, and the replicas that could not leave the node although they should. */
    static SetNodeStateResponse plan(MetadataImage now, int node, NodeState wanted, ClusterState state) {
        MetadataImage image = now.withNodeState(node, wanted);
        List<PlannedPartition> partitions = ClusterPlans.partitions(image);
        Map<TopicPartition, List<Integer>> after = new LinkedHashMap<>();
        for (PlannedPartition partition : partitions) {
            after.put(name(image, partition.topicId(), partition.partition()), partition.nodes());
        }
        SetNodeStateResponse.Builder plan = SetNodeStateResponse.newBuilder();
        List<PlannedNode> nodes = ClusterPlans.nodes(image, state::isDown, id -> "");
        Map<Integer, NodeDisk> disks = state.space().all();
        for (PlannedChange change : Planner.all(nodes, partitions, disks)) {
            TopicPartition name = name(image, change.topicId(), change.partition());
            after.put(name, change.to());
            plan.addMoves(ReplicaMove.newBuilder()
                    .setPartition(name)
                    .addAllFromNodes(change.from())
                    .addAllToNodes(change.to())
                    .setReason(change.reason()));
        }
        if (wanted == NodeState.NODE_STATE_DRAINING || wanted == NodeState.NODE_STATE_REMOVING) {
            after.forEach((partition, replicas) -> {
                if (replicas.contains(node)) {
                    plan.addStuck(partition);
                }
            });
            Set<TopicPartition> stuck = Set.copyOf(plan.getStuckList());
            names(image, Planner.waitingForRoom(nodes, partitions, disks)).stream()
                    .filter(stuck::contains)
                    .forEach(plan::addWaitingForRoom);
        }
        return plan.build();
    }

    /** The partitions that need a copy for which no node has room. The replicas of a node that is down count as missing. */
    static List<TopicPartition> waitingForRoom(ClusterState state) {
        MetadataImage image = state.image();
        Map<Integer, NodeDisk> disks = state.space().all();
        List<PlannedNode> nodes = ClusterPlans.nodes(image, state::isDown, id -> state.isDown(id) ? "it is down" : "");
        Set<GroupId> waiting =
                new LinkedHashSet<>(Planner.waitingForRoom(nodes, ClusterPlans.partitions(image), disks));
        disks.forEach((node, disk) -> disk.refusedCopies().stream()
                .filter(group -> image.needs(group, node))
                .forEach(waiting::add));
        return names(image, waiting);
    }

    private static List<TopicPartition> names(MetadataImage image, Set<GroupId> groups) {
        return groups.stream()
                .map(group -> name(image, group.topicId(), group.partition()))
                .toList();
    }

    /** @throws Refusal if a node cannot be drained or removed until an operator has brought back other nodes */
    static void checkMajorities(
            MetadataImage image, int node, NodeState wanted, ClusterState state, List<Peer> voters) {
        if (wanted != NodeState.NODE_STATE_DRAINING && wanted != NodeState.NODE_STATE_REMOVING) {
            return;
        }
        for (TopicRow topic : image.topicsIncludingDeleted().values()) {
            for (int p = 0; p < topic.getAssignmentsCount(); p++) {
                GroupId group = MetadataImage.group(topic, p);
                String why = image.needs(group, node)
                        ? MissingMajority.describe(
                                "partition " + topic.getName() + "/" + p,
                                state.health().of(group))
                        : "";
                if (!why.isEmpty()) {
                    throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, why + ", so it cannot leave node " + node);
                }
            }
        }
        if (wanted == NodeState.NODE_STATE_REMOVING) {
            List<Integer> left =
                    MetadataVoters.desired(voters, image.withNodeState(node, wanted), state::isDown, id -> false)
                            .stream()
                            .map(Peer::nodeId)
                            .filter(id -> id != node)
                            .toList();
            List<Integer> down = left.stream().filter(state::isDown).toList();
            if (!down.isEmpty() && 2 * down.size() >= left.size()) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "start the nodes that are down, " + down + ", or add a node first: without node " + node
                                + ", the metadata group would have no majority");
            }
        }
    }

    private static TopicPartition name(MetadataImage image, long topicId, int partition) {
        TopicRow topic = image.topicIncludingDeleted(topicId);
        return TopicPartition.newBuilder()
                .setTopic(topic == null ? "" : topic.getName())
                .setTopicId(topicId)
                .setPartition(partition)
                .build();
    }
}
