package io.holdfast.consensus.raft;

/**
 * Receives events of the Raft groups on a node. By default, they have no effect. Raft's threads call it, so implementations must not block.
 */
public interface GroupListener {
    /** A leader is known. It may be this node. */
    default void onLeader(GroupId group, int leaderNode) {}

    /** The local replica leads and has applied everything that earlier terms committed. It accepts writes from now on. */
    default void onLeading(GroupId group) {}

    /** The local replica found damaged data and stops. */
    default void onDamage(GroupId group, String reason) {}

    /**
     * A disk operation of the local replica failed. The process must stop, because after a failed flush the content of the disk is unknown.
     */
    default void onDiskFailure(GroupId group, Throwable cause) {}

    /** What the local replicas ask before they write. */
    default DiskRoom room() {
        return DiskRoom.AMPLE;
    }
}
