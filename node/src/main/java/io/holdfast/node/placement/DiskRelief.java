package io.holdfast.node.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule of the {@link Planner} that makes room. A node above {@link DiskLevel#MIDDLE} gives away its largest replicas, until it is no longer
 * above. So does a node that has no room to copy a partition. If no node takes a replica that is behind for lack of room, it is deleted and
 * copied again, provided that the new copies fit: a replica that stores no entries applies no trims.
 */
final class DiskRelief {
    /** A replica below this part of its node's average stays, because its move would free next to nothing. */
    private static final double SMALL = 0.1;

    private final PlannedCluster cluster;
    private final PlannedDisks disks;

    DiskRelief(PlannedCluster cluster) {
        this.cluster = cluster;
        this.disks = cluster.disks();
    }

    void plan() {
        for (PlannedNode node : cluster.nodes()) {
            int giver = node.id();
            List<Integer> largestFirst = new ArrayList<>(cluster.partitionsOf(giver));
            largestFirst.removeIf(p -> !needsRelief(cluster.partition(p), giver));
            largestFirst.sort(Comparator.comparingLong(p -> -disks.held(cluster.partition(p), giver)));
            double average = largestFirst.stream()
                    .mapToLong(p -> disks.held(cluster.partition(p), giver))
                    .average()
                    .orElse(0);
            long savings = largestFirst.stream()
                    .filter(p -> mayLeave(p, giver) && mayCopyAgain(cluster.partition(p), giver))
                    .mapToLong(p -> Math.max(0, disks.saving(cluster.partition(p), giver)))
                    .sum();
            for (int p : largestFirst) {
                PlannedPartition partition = cluster.partition(p);
                boolean isWorthIt = disks.held(partition, giver) > average * SMALL || disks.isStuck(partition, giver);
                if (isWorthIt && needsRelief(partition, giver) && mayLeave(p, giver)) {
                    relieve(p, giver, savings);
                }
            }
        }
    }

    private boolean needsRelief(PlannedPartition partition, int giver) {
        return disks.hasRefusedCopy(partition, giver) || disks.remaining(giver).isAbove(DiskLevel.MIDDLE);
    }

    /** A partition that moves already changes only a node that refuses its copy. */
    private boolean mayLeave(int p, int giver) {
        PlannedPartition partition = cluster.partition(p);
        return !cluster.isChanged(p)
                && cluster.leads(giver)
                && partition.damaged().isEmpty()
                && (partition.moving() ? disks.hasRefusedCopy(partition, giver) : cluster.mayMoveMore())
                && partition.nodes().stream().allMatch(node -> node == giver || cluster.works(partition, node));
    }

    private boolean mayCopyAgain(PlannedPartition partition, int giver) {
        return disks.isStuck(partition, giver)
                && !partition.moving()
                && partition.nodes().size() > 2
                && cluster.takes(giver);
    }

    /** @param savings of new copies of all the giver's stuck replicas, because one alone may free too little */
    private void relieve(int p, int giver, long savings) {
        PlannedPartition partition = cluster.partition(p);
        boolean isStuck = disks.isStuck(partition, giver);
        List<Integer> after = new ArrayList<>(partition.nodes());
        after.remove((Integer) giver);
        long saving = disks.saving(partition, giver);
        Integer taker = taker(p, giver, isStuck);
        if (taker != null) {
            after.add(taker);
            cluster.giveAway(p, after, giver, "the disk of node " + giver + " has too little room");
        } else if (mayCopyAgain(partition, giver) && disks.fitsAnew(giver, saving > 0 ? savings : saving)) {
            cluster.change(p, after, "node " + giver + " has room for a new copy only without its old one");
        }
    }

    /** The emptiest node that has room; null if there is none. A stuck replica is no copy of new records, so it needs less of a margin. */
    private @Nullable Integer taker(int p, int giver, boolean isStuck) {
        PlannedPartition partition = cluster.partition(p);
        DiskLevel highest = isStuck ? DiskLevel.MIDDLE : DiskLevel.LOW;
        return cluster.nodes().stream()
                .map(PlannedNode::id)
                .filter(node -> cluster.takes(node)
                        && disks.isKnown(node)
                        && !partition.nodes().contains(node)
                        && (isStuck || !cluster.hasGivenAway(partition, node))
                        && cluster.keepsRacks(partition.nodes(), giver, node)
                        && !disks.with(partition, node).isAbove(highest))
                .min(Comparator.comparingDouble(node -> disks.fillWith(partition, node)))
                .orElse(null);
    }
}
