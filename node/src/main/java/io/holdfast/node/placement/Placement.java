package io.holdfast.node.placement;

import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.node.metadata.NodeDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Chooses the nodes for the partitions of a new topic. A pure function. */
public final class Placement {
    private Placement() {}

    /**
     * Assigns each partition {@code replicas} different nodes in as many racks as possible, starting with the nodes that have the lowest
     * {@link DiskLevel} and the fewest replicas. A nearly full node comes last, whatever its rack. The first node is the preferred leader: the one that leads the fewest partitions.
     *
     * @param existing all current assignments
     * @throws IllegalArgumentException if there are fewer nodes than replicas
     */
    public static List<PartitionAssignment> place(
            Collection<NodeRow> nodes,
            Map<Integer, NodeDisk> disks,
            Collection<PartitionAssignment> existing,
            int partitions,
            int replicas) {
        if (replicas > nodes.size()) {
            throw new IllegalArgumentException("request at most " + nodes.size() + " replicas, or start more nodes");
        }
        Map<Integer, Integer> load = new HashMap<>();
        Map<Integer, Integer> leads = new HashMap<>();
        for (PartitionAssignment assignment : existing) {
            count(assignment.getReplicaNodesList(), load, leads);
        }
        Comparator<NodeRow> byLeads = Comparator.comparingInt((NodeRow n) -> leads.getOrDefault(n.getNodeId(), 0));
        Comparator<NodeRow> byLoad = Comparator.comparingInt((NodeRow n) -> load.getOrDefault(n.getNodeId(), 0));
        Function<NodeRow, DiskLevel> level = n -> DiskLevel.of(disks.get(n.getNodeId()), 0);
        List<List<Integer>> placed = new ArrayList<>();
        for (int p = 0; p < partitions; p++) {
            List<NodeRow> candidates = new ArrayList<>(nodes);
            candidates.sort(Comparator.comparing(level)
                    .thenComparing(byLoad)
                    .thenComparing(byLeads)
                    .thenComparingInt(NodeRow::getNodeId));
            List<NodeRow> chosen = new ArrayList<>();
            Set<String> racks = new HashSet<>();
            while (chosen.size() < replicas) {
                boolean hasRoom = level.apply(candidates.get(0)) != DiskLevel.FULL;
                NodeRow next = candidates.stream()
                        .filter(n -> !hasRoom || level.apply(n) != DiskLevel.FULL)
                        .filter(n -> n.getRack().isEmpty() || !racks.contains(n.getRack()))
                        .findFirst()
                        .orElse(candidates.get(0));
                candidates.remove(next);
                racks.add(next.getRack());
                chosen.add(next);
            }
            chosen.sort(byLeads.thenComparing(byLoad).thenComparingInt(NodeRow::getNodeId));
            List<Integer> ids =
                    new ArrayList<>(chosen.stream().map(NodeRow::getNodeId).toList());
            count(ids, load, leads);
            placed.add(ids);
        }
        LeaderBalance.even(placed, leads);
        return placed.stream()
                .map(ids ->
                        PartitionAssignment.newBuilder().addAllReplicaNodes(ids).build())
                .toList();
    }

    private static void count(List<Integer> replicas, Map<Integer, Integer> load, Map<Integer, Integer> leads) {
        leads.merge(replicas.get(0), 1, Integer::sum);
        replicas.forEach(node -> load.merge(node, 1, Integer::sum));
    }
}
