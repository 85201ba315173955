package io.holdfast.node.subject.live;

/** An interest that another node has announced. */
final class PeerInterest extends LiveTarget {
    final LivePeer peer;
    /** The members of the group on that node. */
    volatile int members;
    /** Counts the peer's links; this one has announced the interest last. Guarded by the peer. */
    int linkNumber;

    PeerInterest(LivePeer peer, Interest interest, int members) {
        super(interest);
        this.peer = peer;
        this.members = members;
    }
}
