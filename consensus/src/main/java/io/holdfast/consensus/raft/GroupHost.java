package io.holdfast.consensus.raft;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The Raft groups of a node. Any thread. */
public interface GroupHost {
    /** Whether this node has a Raft log and votes of the group. */
    boolean exists(GroupId group);

    /**
     * Whether one log has the entries of all groups. If so, commands must include their payloads, and the entries of many groups share a
     * flush.
     */
    boolean hasSharedLog();

    /**
     * Stores the Raft state of a replica that another host has closed: its term, and an empty log after its checkpoint, which must have all
     * its entries. The replica gives no further vote in that term. What this host had of the group is replaced. Blocks until all is on disk.
     *
     * @return what the checkpoint must store as {@link GroupMachine#members} before the replica is opened
     */
    ByteBuffer adopt(GroupId group, ClosedState state) throws IOException;

    /** Creates the handle of a closed replica. A node has at most one handle of each group. */
    ReplicatedGroup closed(GroupId group, ClosedState closedState);
}
