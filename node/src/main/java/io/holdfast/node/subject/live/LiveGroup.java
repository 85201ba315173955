package io.holdfast.node.subject.live;

import com.google.common.collect.ObjectArrays;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The members of a live group that match a subject. They take turns. Any thread. */
final class LiveGroup {
    private static final int UNSUITABLE = 0;
    private static final int UNLINKED = 1;
    private static final int BEHIND = 2;
    private static final int KEEPS_UP = 3;

    final String name;
    /** Those of this node. */
    final LiveSubscription[] members;

    private final PeerInterest[] peers;

    // Without synchronization: a lost update only repeats a turn.
    private int turn = ThreadLocalRandom.current().nextInt();
    private int peerTurn = ThreadLocalRandom.current().nextInt();

    LiveGroup(String name, LiveSubscription[] members, PeerInterest[] peers) {
        this.name = name;
        this.members = members;
        this.peers = peers;
    }

    /** A group spans all filters that match. The result serves one message, so its turn is random. */
    LiveGroup with(LiveGroup other) {
        return new LiveGroup(
                name,
                ObjectArrays.concat(members, other.members, LiveSubscription.class),
                ObjectArrays.concat(peers, other.peers, PeerInterest.class));
    }

    /** Whether this node has members, and all of them lose messages. */
    boolean hasOnlySlowMembers() {
        for (LiveSubscription member : members) {
            SubscriberBacklog backlog = member.receiver.backlog();
            if (backlog == null || !backlog.isSlow()) {
                return false;
            }
        }
        return members.length > 0;
    }

    /** An index of {@link #members}, which must not be empty. */
    int nextTurn() {
        return Math.floorMod(turn++, members.length);
    }

    /** Members that declined a message have had their turn too. */
    void skip(int turns) {
        turn += turns;
    }

    /**
     * The node that serves the group, in proportion to its members. Nodes that keep up come first, and nodes without a link last. Null if
     * no other node has a member.
     */
    @Nullable
    LivePeer choosePeer(Origin origin, Collection<Integer> tried) {
        int best = UNLINKED;
        long total = 0;
        LivePeer any = null;
        for (PeerInterest remote : peers) {
            int rank = rank(remote, origin, tried);
            if (rank >= best) {
                total = (rank > best ? 0 : total) + remote.members;
                best = rank;
                any = remote.peer;
            }
        }
        if (any == null) {
            return null;
        }
        // A retry must not take a turn: the node that has returned the message would get every first attempt.
        long left = Math.floorMod(
                tried.isEmpty() ? peerTurn++ : ThreadLocalRandom.current().nextInt(), total);
        for (PeerInterest remote : peers) {
            if (rank(remote, origin, tried) == best) {
                left -= remote.members;
                if (left < 0) {
                    return remote.peer;
                }
            }
        }
        return any; // the members have changed meanwhile
    }

    private static int rank(PeerInterest remote, Origin origin, Collection<Integer> tried) {
        if (!remote.interest.accepts(origin) || (!tried.isEmpty() && tried.contains(remote.peer.node))) {
            return UNSUITABLE;
        }
        if (remote.peer.link() == null) {
            return UNLINKED;
        }
        return remote.peer.keepsUp() ? KEEPS_UP : BEHIND;
    }
}
