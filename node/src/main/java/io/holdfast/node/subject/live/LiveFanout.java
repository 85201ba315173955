package io.holdfast.node.subject.live;

import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Takes one message to the subscriptions of this node, and collects its copies for other nodes. One thread. */
final class LiveFanout {
    private static final LiveGroup[] NO_GROUPS = {};

    private final LiveMessage message;
    private final @Nullable Object sender;

    /** Subscriptions of this node that took the message. */
    int taken;

    /** How long the publisher should pause. */
    int pauseMs;

    /** The filter of the subscription on this node that asks for the longest pause. */
    @Nullable
    SubjectFilter behind;

    private @Nullable Copy firstCopy;
    private int copies;
    private int lost;

    /** What one node gets. The copies are a linked list, since they are few. */
    private static final class Copy {
        final LivePeer peer;
        /** Null if the node is not reachable. */
        final @Nullable LiveLink link;

        final @Nullable Copy next;
        List<String> groups = List.of();

        Copy(LivePeer peer, @Nullable Copy next) {
            this.peer = peer;
            this.link = peer.link();
            this.next = next;
        }
    }

    LiveFanout(LiveMessage message, @Nullable Object sender) {
        this.message = message;
        this.sender = sender;
    }

    /** For a message that is published on this node. A group prefers its members here, unless they all lose messages. */
    void toAll(FilterTargets[] filters) {
        for (FilterTargets filter : filters) {
            TargetSnapshot snapshot = filter.snapshot();
            toSubscriptions(snapshot);
            for (PeerInterest remote : snapshot.peers) {
                if (remote.interest.accepts(message.origin())) {
                    toPeer(remote.peer);
                }
            }
        }
        for (LiveGroup group : groupsOf(filters)) {
            LivePeer relief = group.hasOnlySlowMembers() ? group.choosePeer(message.origin(), List.of()) : null;
            if (relief != null && relief.keepsUp()) {
                toGroupAt(relief, group);
            } else if (!toMember(group)) {
                toRemoteMember(group, List.of());
            }
        }
    }

    /** For a message of another node. Returns the groups in which no member took it. */
    List<String> toThisNode(FilterTargets[] filters, boolean includesSubscriptions, List<String> groups) {
        if (includesSubscriptions) {
            for (FilterTargets filter : filters) {
                toSubscriptions(filter.snapshot());
            }
        }
        if (groups.isEmpty()) {
            return groups;
        }
        Set<String> unserved = new HashSet<>(groups);
        for (LiveGroup group : groupsOf(filters)) {
            if (unserved.contains(group.name) && toMember(group)) {
                unserved.remove(group.name);
            }
        }
        return List.copyOf(unserved);
    }

    /** For a message that other nodes have returned. */
    void toOtherNodes(FilterTargets[] filters, List<String> groups, List<Integer> tried) {
        Set<String> unserved = new HashSet<>(groups);
        for (LiveGroup group : groupsOf(filters)) {
            if (unserved.contains(group.name)) {
                toRemoteMember(group, tried);
            }
        }
    }

    private void toSubscriptions(TargetSnapshot snapshot) {
        for (LiveSubscription subscription : snapshot.subscriptions) {
            offer(subscription);
        }
    }

    /** Each name once. */
    private static LiveGroup[] groupsOf(FilterTargets[] filters) {
        LiveGroup[] first = NO_GROUPS;
        Map<String, LiveGroup> merged = null;
        for (FilterTargets filter : filters) {
            LiveGroup[] groups = filter.snapshot().groups;
            if (first.length == 0) {
                first = groups;
            } else if (groups.length > 0) {
                if (merged == null) {
                    merged = new HashMap<>();
                    merge(first, merged);
                }
                merge(groups, merged);
            }
        }
        return merged == null ? first : merged.values().toArray(NO_GROUPS);
    }

    private static void merge(LiveGroup[] groups, Map<String, LiveGroup> byName) {
        for (LiveGroup group : groups) {
            byName.merge(group.name, group, LiveGroup::with);
        }
    }

    /** Offers the message to the members on this node until one takes it. Those that are far behind come last. */
    private boolean toMember(LiveGroup group) {
        LiveSubscription[] members = group.members;
        if (members.length == 0) {
            return false;
        }
        int first = group.nextTurn();
        for (int i = 0; i < 2 * members.length; i++) {
            LiveSubscription member = members[(first + i) % members.length];
            SubscriberBacklog backlog = member.receiver.backlog();
            boolean isPutOff = i < members.length && backlog != null && backlog.isBehind();
            if (!isPutOff && offer(member)) {
                group.skip(i);
                return true;
            }
        }
        return false;
    }

    private boolean offer(LiveSubscription subscription) {
        if (subscription.isClosed()
                || !subscription.interest.accepts(message.origin())
                || !subscription.receive(message, sender)) {
            return false;
        }
        taken++;
        SubscriberBacklog backlog = subscription.receiver.backlog();
        int pause = backlog == null ? 0 : backlog.takePauseMs();
        if (pause > pauseMs) {
            pauseMs = pause;
            behind = subscription.filter();
        }
        return true;
    }

    private void toRemoteMember(LiveGroup group, Collection<Integer> tried) {
        LivePeer peer = group.choosePeer(message.origin(), tried);
        if (peer != null) {
            toGroupAt(peer, group);
        }
    }

    private void toGroupAt(LivePeer peer, LiveGroup group) {
        Copy copy = copyFor(peer);
        if (copy.groups.isEmpty()) {
            copy.groups = new ArrayList<>(1);
        }
        copy.groups.add(group.name);
    }

    void toPeer(LivePeer peer) {
        copyFor(peer);
    }

    private Copy copyFor(LivePeer peer) {
        for (Copy copy = firstCopy; copy != null; copy = copy.next) {
            if (copy.peer == peer) {
                return copy;
            }
        }
        Copy copy = new Copy(peer, firstCopy);
        firstCopy = copy;
        if (copy.link == null) {
            lost++;
        } else {
            copies++;
        }
        return copy;
    }

    /** The number of linked nodes that get the message. */
    int copies() {
        return copies;
    }

    /** The number of nodes that would get the message, but have no link. */
    int lost() {
        return lost;
    }

    /** Sends the copies. The arguments are those of {@link ForwardedMessage}. */
    void send(ForwardedMessage.Kind kind, List<Integer> tried, long request, int firstCopies) {
        for (Copy copy = firstCopy; copy != null; copy = copy.next) {
            if (copy.link != null) {
                copy.link.send(new ForwardedMessage(kind, message, copy.groups, tried, request, firstCopies));
                pauseMs = Math.max(pauseMs, copy.link.pauseMs(message.subject()));
            }
        }
    }
}
