package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.InterestChange;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.node.peer.PeerTransport;
import io.holdfast.subject.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to another node for live messages, and that node's interests. It applies what arrives, one batch at a time. Any thread. Publishers
 * and subscribers never take its lock.
 *
 * <p>Without a link, the interests remain for a minute, but only to count lost messages. A new link begins with all interests. Until they
 * are complete, the node gets every message, and serves the live groups that it was last known to have.
 */
final class LivePeer {
    /** Seconds without a batch after which a link ends. */
    static final int SILENT_TICKS_MAX = 5;

    static final int FORGET_TICKS = 60;

    private static final Logger LOG = LoggerFactory.getLogger(LivePeer.class);

    /** Live groups prefer other nodes from here on. */
    private static final int SUSPECT_TICKS = 3;

    final int node;
    private final LivePeers peers;
    private final LiveDispatcher dispatcher;

    // Written with this object's lock.
    private volatile @Nullable LiveLink link;
    private volatile boolean hasAllInterests;
    private volatile long confirmedChanges;
    /** The node is new to this one, and no attempt to link has failed yet. */
    private volatile boolean isExpected = true;

    // Guarded by this object.
    private final Map<Interest, PeerInterest> interests = new HashMap<>();
    private int linkNumber;
    /** Continues the count of the last link. */
    private int silentTicks;

    private boolean isRemoved;

    LivePeer(int node, LivePeers peers, LiveDispatcher dispatcher) {
        this.node = node;
        this.peers = peers;
        this.dispatcher = dispatcher;
    }

    @Nullable
    LiveLink link() {
        return link;
    }

    boolean wantsEverything() {
        return link != null && !hasAllInterests;
    }

    boolean keepsUp() {
        LiveLink current = link;
        return current != null && current.silentTicks() < SUSPECT_TICKS && !current.isBehind();
    }

    /** Whether the node is reachable and has not confirmed this change. */
    boolean isAwaited(long change) {
        return isExpected || (link != null && confirmedChanges < change);
    }

    /** A stream has begun. It replaces the one before. */
    synchronized LiveLink linked(PeerTransport<LinkBatch> transport, Executor executor, long messageBytesMax) {
        LiveLink fresh = peers.newLink(transport, executor, messageBytesMax);
        if (isRemoved) {
            fresh.close();
            return fresh;
        }
        LiveLink before = link;
        if (before != null) {
            before.close();
        }
        hasAllInterests = false;
        confirmedChanges = 0;
        linkNumber++;
        link = fresh;
        isExpected = false;
        peers.changed();
        fresh.heartbeat();
        return fresh;
    }

    synchronized void unlinked(LiveLink ended) {
        if (link == ended) {
            link = null;
            silentTicks = ended.silentTicks();
            ended.close();
            peers.changed();
        }
    }

    /** An attempt to link has failed. */
    synchronized void unreachable() {
        isExpected = false;
        peers.changed();
    }

    /** @throws IllegalArgumentException if the batch is invalid; the link must then end */
    synchronized void receive(LiveLink from, LinkBatch batch) {
        if (link != from) {
            return;
        }
        from.heard();
        batch.getChangesList().forEach(this::apply);
        if (batch.getChangesUntil() != 0) {
            if (!hasAllInterests) {
                forget(interest -> interest.linkNumber != linkNumber);
                hasAllInterests = true;
                peers.changed();
            }
            from.confirm(batch.getChangesUntil());
        }
        if (batch.getPauseMs() != 0) {
            from.pauses.add(SubjectFilter.parse(batch.getBehindFilter()), batch.getPauseMs());
        }
        if (!batch.getMessages().isEmpty()) {
            List<ForwardedMessage> forwards = ForwardCodec.decode(batch.getMessages());
            forwards.forEach(forward -> dispatcher.receive(forward, node, from));
            from.received(forwards);
        }
        if (batch.getWantsReceipt()) {
            from.heartbeat();
        }
        from.acknowledged(batch.getReceivedMessages());
        if (batch.getConfirmedChanges() > confirmedChanges) {
            confirmedChanges = batch.getConfirmedChanges();
            peers.confirmed();
        }
    }

    private void apply(InterestChange change) {
        Interest interest = Interest.of(change);
        PeerInterest known = interests.get(interest);
        if (change.getMembers() <= 0) {
            if (known != null) {
                interests.remove(interest);
                dispatcher.remove(known);
            }
            return;
        }
        if (known == null) {
            known = new PeerInterest(this, interest, change.getMembers());
            interests.put(interest, known);
            dispatcher.add(known);
        }
        known.members = change.getMembers();
        known.linkNumber = linkNumber;
    }

    private void forget(Predicate<PeerInterest> isOver) {
        for (PeerInterest ended : interests.values().stream().filter(isOver).toList()) {
            interests.remove(ended.interest);
            dispatcher.remove(ended);
        }
    }

    /** Called once a second. */
    synchronized void tick() {
        LiveLink current = link;
        if (current == null) {
            tickWithoutLink();
            return;
        }
        current.tick(SILENT_TICKS_MAX - 1);
        current.pauses.expire();
        if (current.hasTooManyChanges(confirmedChanges)) {
            LOG.warn(
                    "the link for live messages to node {} restarts: that node is far behind with subscriptions", node);
            unlinked(current);
        } else if (current.hasEnded()) {
            unlinked(current);
        }
    }

    private void tickWithoutLink() {
        silentTicks = Math.min(silentTicks + 1, FORGET_TICKS);
        if (isExpected && silentTicks >= SILENT_TICKS_MAX) {
            unreachable();
        } else if (silentTicks == FORGET_TICKS) {
            forget(interest -> true);
        }
    }

    /** The node has left the cluster, or this one stops. */
    synchronized void remove() {
        isRemoved = true;
        LiveLink current = link;
        if (current != null) {
            unlinked(current);
        }
        forget(interest -> true);
        unreachable();
    }
}
