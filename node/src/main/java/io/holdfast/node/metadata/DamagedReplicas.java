package io.holdfast.node.metadata;

import io.holdfast.consensus.raft.GroupId;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The damaged replicas of this node, and those that other nodes have reported. In memory only. Any thread. */
public final class DamagedReplicas {
    private final int nodeId;
    private final Map<GroupId, String> here = new ConcurrentHashMap<>();
    private final Map<Integer, Set<GroupId>> elsewhere = new ConcurrentHashMap<>();
    private final Map<Integer, Set<GroupId>> stoppedElsewhere = new ConcurrentHashMap<>();
    private final Predicate<GroupId> hasStopped;

    /** @param hasStopped whether the replica on this node no longer takes part in its group */
    DamagedReplicas(int nodeId, Predicate<GroupId> hasStopped) {
        this.hasStopped = hasStopped;
        this.nodeId = nodeId;
    }

    /** Groups whose replica on this node is damaged, with the reason. A live view. */
    public Map<GroupId, String> here() {
        return Collections.unmodifiableMap(here);
    }

    /** Records that this node's replica is damaged. */
    public void add(GroupId group, String reason) {
        here.put(group, reason);
    }

    /** Records that this node's replica was repaired or deleted. */
    public void remove(GroupId group) {
        here.remove(group);
    }

    /** Whether this node's replica is damaged, and no longer takes part in its group. Damage that only readers meet does not stop it. */
    public boolean isStoppedHere(GroupId group) {
        return here.containsKey(group) && hasStopped.test(group);
    }

    /** Records all groups of which another node has a damaged replica, and those of them whose replica has stopped. */
    public void reported(int node, Set<GroupId> groups, Set<GroupId> stopped) {
        stoppedElsewhere.put(node, stopped);
        elsewhere.put(node, groups);
    }

    /** Whether no node has a damaged replica, as far as is known. */
    public boolean isEmpty() {
        return here.isEmpty() && elsewhere.values().stream().allMatch(Set::isEmpty);
    }

    /** Nodes with a damaged replica of a group. */
    public Set<Integer> nodes(GroupId group) {
        return nodes(group, elsewhere, here.containsKey(group));
    }

    /** Nodes with a damaged replica of a group that has stopped. */
    public Set<Integer> stoppedNodes(GroupId group) {
        return nodes(group, stoppedElsewhere, isStoppedHere(group));
    }

    /** The groups with a damaged replica that has stopped, on any node. */
    public Set<GroupId> stoppedGroups() {
        Set<GroupId> groups = new HashSet<>(here.keySet());
        groups.removeIf(hasStopped.negate());
        stoppedElsewhere.values().forEach(groups::addAll);
        return groups;
    }

    private Set<Integer> nodes(GroupId group, Map<Integer, Set<GroupId>> reports, boolean isHere) {
        Set<Integer> nodes = new HashSet<>();
        reports.forEach((node, groups) -> {
            if (groups.contains(group)) {
                nodes.add(node);
            }
        });
        if (isHere) {
            nodes.add(nodeId);
        }
        return nodes;
    }
}
