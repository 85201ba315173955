package io.holdfast.node.placement;

import io.holdfast.node.metadata.NodeDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The nodes and partitions that a plan starts with, and the changes that it has made so far. Partitions have the numbers of their positions
 * in the given list. Not thread-safe.
 */
final class PlannedCluster {
    private final Map<Integer, PlannedNode> nodes = new TreeMap<>();
    private final List<PlannedPartition> partitions;
    private final Map<Integer, Integer> load = new HashMap<>();
    private final Map<Integer, List<Integer>> partitionsOf = new HashMap<>();
    private final Map<Integer, PlannedChange> changes = new LinkedHashMap<>();
    private final PlannedDisks disks;
    private final Set<KnownDisks.Replica> givenAway;
    private int movesLeft;

    /** @param movingMax most partitions that may move at a time, including those already moving */
    PlannedCluster(Collection<PlannedNode> nodes, List<PlannedPartition> partitions, KnownDisks known, int movingMax) {
        nodes.forEach(node -> this.nodes.put(node.id(), node));
        this.partitions = new ArrayList<>(partitions);
        Map<Integer, NodeDisk> current = new HashMap<>(known.reports());
        current.keySet().removeIf(node -> !leads(node)); // the last report of a silent node can be very old
        this.disks = new PlannedDisks(current, partitions);
        this.givenAway = known.givenAway();
        movesLeft = movingMax;
        for (int p = 0; p < partitions.size(); p++) {
            PlannedPartition partition = partitions.get(p);
            movesLeft -= partition.moving() ? 1 : 0;
            for (int node : partition.nodes()) {
                load.merge(node, 1, Integer::sum);
                partitionsOf.computeIfAbsent(node, n -> new ArrayList<>()).add(p);
            }
        }
    }

    // ---- changes

    /** Changes the nodes of a partition. Replaces an earlier change of it. */
    void change(int p, List<Integer> after, String reason) {
        giveAway(p, after, 0, reason);
    }

    /** Like {@link #change}. See {@link PlannedChange#giver}. */
    void giveAway(int p, List<Integer> after, int giver, String reason) {
        PlannedPartition partition = partitions.get(p);
        List<Integer> before = partition.nodes();
        if (before.equals(after)) {
            return;
        }
        PlannedChange change = new PlannedChange(
                partition.topicId(), partition.partition(), before, List.copyOf(after), reason, giver);
        if (change.moves()) {
            movesLeft -= partition.moving() ? 0 : 1;
            disks.move(partition, after);
            before.forEach(node -> load.merge(node, -1, Integer::sum));
            after.forEach(node -> load.merge(node, 1, Integer::sum));
        }
        changes.put(p, change);
    }

    Collection<PlannedChange> changes() {
        return Collections.unmodifiableCollection(changes.values());
    }

    boolean isChanged(int p) {
        return changes.containsKey(p);
    }

    /** Whether one more partition may start to move. */
    boolean mayMoveMore() {
        return movesLeft > 0;
    }

    // ---- partitions

    int partitions() {
        return partitions.size();
    }

    /** A partition as it was before the plan. */
    PlannedPartition partition(int p) {
        return partitions.get(p);
    }

    /** The nodes of a partition, including this plan's change. */
    List<Integer> nodesOf(int p) {
        PlannedChange change = changes.get(p);
        return change == null ? partitions.get(p).nodes() : change.to();
    }

    boolean isUntouched(int p) {
        return !partitions.get(p).moving() && !changes.containsKey(p);
    }

    /** Whether a partition may make a move that is not necessary. */
    boolean mayImprove(int p) {
        PlannedPartition partition = partitions.get(p);
        return isUntouched(p) && partition.nodes().stream().allMatch(node -> works(partition, node));
    }

    boolean hasMajority(PlannedPartition partition) {
        return 2
                        * partition.nodes().stream()
                                .filter(node -> works(partition, node))
                                .count()
                > partition.nodes().size();
    }

    /** Whether the replica on this node is up and in sync. */
    boolean works(PlannedPartition partition, int node) {
        return leads(node) && !partition.behind().contains(node);
    }

    /** The partitions that had a replica on this node before the plan. */
    List<Integer> partitionsOf(int node) {
        return partitionsOf.getOrDefault(node, List.of());
    }

    // ---- nodes

    Collection<PlannedNode> nodes() {
        return Collections.unmodifiableCollection(nodes.values());
    }

    boolean stays(int node) {
        PlannedNode known = nodes.get(node);
        return known != null && known.stays();
    }

    /** Why a node does not stay. */
    String whyLeaving(int node) {
        PlannedNode known = nodes.get(node);
        return known == null ? "node " + node + " is no longer part of the cluster" : known.leaving();
    }

    boolean takes(int node) {
        PlannedNode known = nodes.get(node);
        return known != null && known.takes() && known.stays();
    }

    boolean leads(int node) {
        PlannedNode known = nodes.get(node);
        return known != null && known.leads();
    }

    /** Number of replicas on a node, including this plan's changes. */
    int load(int node) {
        return load.getOrDefault(node, 0);
    }

    PlannedDisks disks() {
        return disks;
    }

    boolean hasGivenAway(PlannedPartition partition, int node) {
        return givenAway.contains(new KnownDisks.Replica(partition.group(), node));
    }

    boolean keepsRacks(List<Integer> now, int giver, int taker) {
        List<Integer> after = new ArrayList<>(now);
        after.remove((Integer) giver);
        after.add(taker);
        return racks(after).size() >= racks(now).size();
    }

    String rack(int node) {
        PlannedNode known = nodes.get(node);
        return known == null ? "" : known.rack();
    }

    /** The racks of these nodes, without the empty one. */
    Set<String> racks(List<Integer> of) {
        Set<String> racks = new HashSet<>();
        of.forEach(node -> racks.add(rack(node)));
        racks.remove("");
        return racks;
    }
}
