package io.holdfast.consensus.raft;

/** The Raft groups of a node. Any thread. */
public interface GroupHost {
    /** Whether this node has a Raft log and votes of the group. */
    boolean exists(GroupId group);

    /**
     * Whether one log has the entries of all groups. If so, commands must include their payloads, and the entries of many groups share a
     * flush.
     */
    boolean hasSharedLog();

    /** Creates the handle of a closed replica. A node has at most one handle of each group. */
    ReplicatedGroup closed(GroupId group, ClosedState closedState);
}
