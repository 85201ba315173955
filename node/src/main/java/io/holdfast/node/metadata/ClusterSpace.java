package io.holdfast.node.metadata;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.HelloResponse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The last report of each node on its disk. A node without one counts as having room. In memory only. Any thread. */
public final class ClusterSpace {
    private volatile Map<Integer, NodeDisk> disks = Map.of();
    private volatile boolean haveRoom = true;

    /** @param disk null if the node does not say */
    public synchronized void reported(int node, @Nullable NodeDisk disk) {
        Map<Integer, NodeDisk> changed = new HashMap<>(disks);
        if (disk == null) {
            changed.remove(node);
        } else {
            changed.put(node, disk);
        }
        disks = Map.copyOf(changed);
        haveRoom = changed.values().stream()
                .allMatch(one -> !one.isNearlyFull() && one.refusedCopies().isEmpty());
    }

    /** A node that starts has no report yet, and keeps its last one. */
    void answered(int node, HelloResponse answer) {
        if (answer.hasSpace()) {
            reported(node, NodeDisk.of(answer.getSpace()));
        } else if (!answer.getHealth().equals(ClusterHealth.NOT_EXAMINED)) {
            reported(node, null);
        }
    }

    /** By node id. The map never changes. */
    public Map<Integer, NodeDisk> all() {
        return disks;
    }

    public @Nullable NodeDisk of(int node) {
        return disks.get(node);
    }

    /** Whether no node lacks room for any replica. */
    public boolean haveRoom() {
        return haveRoom;
    }

    public boolean isNearlyFull(int node) {
        NodeDisk disk = of(node);
        return disk != null && disk.isNearlyFull();
    }

    public boolean isUnderPressure(int node) {
        NodeDisk disk = of(node);
        return disk != null && disk.fill(0) > NodeDisk.PRESSURE_FILL;
    }

    public boolean lacksRoom(int node, GroupId group) {
        NodeDisk disk = of(node);
        return disk != null && disk.lacksRoomFor(group);
    }
}
