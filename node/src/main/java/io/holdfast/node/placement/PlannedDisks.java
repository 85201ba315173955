package io.holdfast.node.placement;

import io.holdfast.node.metadata.NodeDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The disks of a plan's nodes, with moves counted as done. A node that takes a replica counts what arrives, but not what leaves: that room
 * may come too late. A node that gives one away counts what leaves. A node without a report has room for everything. Not thread-safe.
 */
final class PlannedDisks {
    /** Disks that differ by less count as equally full. Nodes that share a file system report at different moments. */
    private static final double SAME_FILL = 0.01;

    private final Map<Integer, NodeDisk> disks;
    private final Map<Integer, Long> arriving = new HashMap<>();
    private final Map<Integer, Long> leaving = new HashMap<>();

    PlannedDisks(Map<Integer, NodeDisk> disks, List<PlannedPartition> partitions) {
        this.disks = disks;
        disks.forEach((node, disk) -> disk.replicaBytes().values().forEach(bytes -> add(leaving, node, bytes)));
        for (PlannedPartition partition : partitions) {
            for (int node : partition.nodes()) {
                add(leaving, node, -held(partition, node));
                if (partition.moving() || !partition.behind().contains(node)) { // otherwise it may never catch up
                    add(arriving, node, missing(partition, node));
                }
            }
        }
    }

    void move(PlannedPartition partition, List<Integer> after) {
        for (int node : partition.nodes()) {
            add(leaving, node, after.contains(node) ? 0 : held(partition, node));
        }
        for (int node : after) {
            add(arriving, node, partition.nodes().contains(node) ? 0 : missing(partition, node));
        }
    }

    private static void add(Map<Integer, Long> sums, int node, long bytes) {
        sums.merge(node, bytes, Long::sum);
    }

    // ---- replicas

    /** The size of a new replica. One that is behind can be larger than that, because it has missed a trim. */
    long bytes(PlannedPartition partition) {
        long bytes = 0;
        for (int node : disks.keySet()) {
            bytes = Math.max(bytes, partition.behind().contains(node) ? 0 : held(partition, node));
        }
        return bytes;
    }

    /** The bytes that a node has of a partition now. */
    long held(PlannedPartition partition, int node) {
        NodeDisk disk = disks.get(node);
        return disk == null ? 0 : disk.bytesOf(partition.group());
    }

    private long missing(PlannedPartition partition, int node) {
        return Math.max(0, bytes(partition) - held(partition, node));
    }

    /** Whether the replica on this node is behind for lack of room. */
    boolean isStuck(PlannedPartition partition, int node) {
        NodeDisk disk = disks.get(node);
        return disk != null && partition.behind().contains(node) && disk.lacksRoomFor(partition.group());
    }

    boolean hasRefusedCopy(PlannedPartition partition, int node) {
        NodeDisk disk = disks.get(node);
        return disk != null && disk.refusedCopies().contains(partition.group());
    }

    // ---- nodes

    boolean isKnown(int node) {
        return disks.containsKey(node);
    }

    /** The level of a node when the replicas that leave it are gone. */
    DiskLevel remaining(int node) {
        return DiskLevel.of(disks.get(node), -leaving.getOrDefault(node, 0L));
    }

    /** The level of a node that takes a replica. */
    DiskLevel with(PlannedPartition partition, int node) {
        return hasRefusedCopy(partition, node) ? DiskLevel.FULL : DiskLevel.of(disks.get(node), more(partition, node));
    }

    /** Like {@link #with}, as a part of the disk. */
    double fillWith(PlannedPartition partition, int node) {
        NodeDisk disk = disks.get(node);
        return disk == null ? 0 : disk.fill(more(partition, node));
    }

    private long more(PlannedPartition partition, int node) {
        return arriving.getOrDefault(node, 0L) + missing(partition, node);
    }

    /** How much smaller a new copy would be than the node's replica. */
    long saving(PlannedPartition partition, int node) {
        return held(partition, node) - bytes(partition);
    }

    /** Whether a node has room after it has replaced replicas by new copies that are so much smaller. */
    boolean fitsAnew(int node, long saving) {
        long more = arriving.getOrDefault(node, 0L) - saving;
        return DiskLevel.of(disks.get(node), more) != DiskLevel.FULL;
    }

    /** Whether a move that is not necessary leaves the taker at most at this level, or else no fuller than the giver is. */
    boolean mayPass(PlannedPartition partition, int giver, int taker, DiskLevel highest) {
        DiskLevel level = with(partition, taker);
        NodeDisk from = disks.get(giver);
        return !level.isAbove(highest)
                || (level != DiskLevel.FULL
                        && (from == null
                                || fillWith(partition, taker)
                                        <= from.fill(-leaving.getOrDefault(giver, 0L)) + SAME_FILL));
    }
}
