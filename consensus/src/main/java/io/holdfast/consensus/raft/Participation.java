package io.holdfast.consensus.raft;

/** How far a replica takes part in its group. To Raft, less participation looks like lost messages, so each change is safe at any time. */
public enum Participation {
    FULL,
    /** The replica stores entries and votes, but does not lead or stand for election. */
    FOLLOWER,
    /** Its disk hangs. The replica also knows no leader, and accepts nothing that would wait for the disk. */
    NONE;

    /** What a replica on this node reports as its leader, if Raft names this one. */
    public int leaderNode(int named, int self) {
        return this == NONE || (this == FOLLOWER && named == self) ? 0 : named;
    }
}
