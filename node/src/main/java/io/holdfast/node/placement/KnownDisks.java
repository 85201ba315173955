package io.holdfast.node.placement;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.NodeDisk;
import java.util.Map;
import java.util.Set;

/**
 * The disks in the input of the planner.
 *
 * @param reports by node id; a node may have none
 * @param givenAway the replicas that nodes have given away lately. No move for room, racks or balance brings one back
 */
public record KnownDisks(Map<Integer, NodeDisk> reports, Set<Replica> givenAway) {
    /** The replica of a partition on a node. */
    public record Replica(GroupId group, int node) {}
}
