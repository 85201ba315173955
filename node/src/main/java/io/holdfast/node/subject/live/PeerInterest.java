package io.holdfast.node.subject.live;

/** An interest that another node has announced. */
final class PeerInterest extends Target {
    final Peer peer;
    /** The members of the group on that node. */
    volatile int members;
    /** Counts the peer's links; this one has announced the interest last. Guarded by the peer. */
    int linkNumber;

    PeerInterest(Peer peer, Interest interest, int members) {
        super(interest);
        this.peer = peer;
        this.members = members;
    }
}
