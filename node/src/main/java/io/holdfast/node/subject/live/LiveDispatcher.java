package io.holdfast.node.subject.live;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.subject.live.ForwardedMessage.Kind;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the messages of this node's publishers and of other nodes go. Any thread.
 *
 * <p>The publisher's node sends one copy to each interested node, and names in it the live groups which that node serves. A node that finds
 * no member returns the message, and the publisher's node tries the next one. It also returns a request that no subscriber took. When all
 * copies of a request have returned, it has no responders.
 */
final class LiveDispatcher {
    /** Beyond this, the oldest request gets no "no responders", and its publisher waits until its timeout. */
    private static final int RETURNING_MAX = 10_000;

    private static final LogRecord NO_RECORD = new LogRecord(0, null, null, List.of());

    final TargetTable targets = new TargetTable();
    final List<LogListener> logListeners = new CopyOnWriteArrayList<>();

    private final LivePeers peers;
    private final LiveMetrics metrics;
    private final MemoryShare copies;
    /** For each request of which a copy has returned, the copies that have not. Guarded by itself. */
    private final Map<Long, Integer> returning = new LinkedHashMap<>();

    /** @param copies counts the interests of other nodes */
    LiveDispatcher(LivePeers peers, LiveMetrics metrics, MemoryShare copies) {
        this.copies = copies;
        this.peers = peers;
        this.metrics = metrics;
    }

    void add(LiveTarget target) {
        targets.add(target);
        copies.take(copyBytes(target));
        Interest interest = target.interest;
        if (interest.wantsLogs()) {
            logListeners.forEach(listener -> listener.wanted(interest.filter(), interest.coversNames()));
        }
    }

    void remove(LiveTarget target) {
        targets.remove(target);
        copies.release(copyBytes(target));
    }

    /** A subscription of this node counts for its connection. */
    private static int copyBytes(LiveTarget target) {
        return target instanceof PeerInterest
                ? LiveBus.heapBytes(target.interest.filter(), target.interest.group())
                : 0;
    }

    boolean publish(LiveMessage message, @Nullable Object sender, boolean isTaken) {
        metrics.in.inc();
        LiveFanout delivery = new LiveFanout(message, sender);
        // Before the search, so that a node whose interests become complete meanwhile is found by one of them.
        List<LivePeer> wantingEverything = peers.wantingEverything();
        for (int i = 0; i < wantingEverything.size(); i++) {
            delivery.toPeer(wantingEverything.get(i));
        }
        delivery.toAll(targets.match(message.subject()));

        if (isTaken) {
            delivery.taken++;
        }
        boolean needsResponder = delivery.taken == 0
                && message.replyTo() != null
                && message.home() == null
                && message.origin() == Origin.PUBLISHER;
        if (delivery.copies() > 0) {
            long request = needsResponder ? ThreadLocalRandom.current().nextLong() | 1 : 0;
            delivery.send(Kind.FIRST, List.of(), request, delivery.copies());
        } else if (needsResponder) {
            noResponders(message);
        }
        count(delivery);
        if (delivery.pauseMs > 0 && sender instanceof PausableSender pausable) {
            pausable.pause(delivery.pauseMs);
        }
        return delivery.taken > 0 || delivery.copies() > 0;
    }

    private void count(LiveFanout delivery) {
        if (delivery.taken > 0) {
            metrics.out.inc(delivery.taken);
        }
        if (delivery.lost() > 0) {
            metrics.droppedBetweenNodes.inc(delivery.lost());
        }
    }

    private void noResponders(LiveMessage message) {
        Subject replyTo = message.replyTo();
        if (replyTo == null) {
            return;
        }
        for (FilterTargets filter : targets.match(replyTo)) {
            for (LiveSubscription subscription : filter.snapshot().subscriptions) {
                if (!subscription.isClosed()) {
                    subscription.noResponders(replyTo);
                }
            }
        }
    }

    /** A message has arrived from another node. */
    void receive(ForwardedMessage forward, int node, LiveLink link) {
        if (forward.kind() == Kind.RETURN) {
            retry(forward, node);
            return;
        }
        LiveMessage message = forward.message();
        LiveFanout delivery = new LiveFanout(message, null);
        List<String> unserved =
                delivery.toThisNode(targets.match(message.subject()), forward.kind() == Kind.FIRST, forward.groups());
        count(delivery);
        if (delivery.behind != null) {
            link.askToPause(delivery.behind, delivery.pauseMs);
        }
        long request = delivery.taken == 0 ? forward.request() : 0;
        if (!unserved.isEmpty() || request != 0) {
            LiveMessage back =
                    unserved.isEmpty() ? new LiveMessage(message.subject(), message.replyTo(), NO_RECORD) : message;
            link.send(new ForwardedMessage(Kind.RETURN, back, unserved, forward.tried(), request, forward.copies()));
        }
    }

    private void retry(ForwardedMessage returned, int node) {
        List<Integer> tried = new ArrayList<>(returned.tried());
        tried.add(node);
        LiveFanout delivery = new LiveFanout(returned.message(), null);
        if (!returned.groups().isEmpty()) {
            delivery.toOtherNodes(targets.match(returned.message().subject()), returned.groups(), tried);
        }
        // Before the new copies can return.
        boolean isLast = returned.request() != 0 && isLastCopy(returned, delivery.copies());
        delivery.send(Kind.RETRY, tried, returned.request(), 0);
        count(delivery);
        if (isLast) {
            noResponders(returned.message());
        }
    }

    /** A copy that a subscriber took does not return as a request, so the count of such a request never reaches 0. */
    private boolean isLastCopy(ForwardedMessage returned, int newCopies) {
        synchronized (returning) {
            Integer known = returning.remove(returned.request());
            int before = known == null ? returned.copies() : known;
            int after = before - 1 + newCopies;
            if (before > 0 && after > 0) {
                returning.put(returned.request(), after);
                if (returning.size() > RETURNING_MAX) {
                    returning.remove(returning.keySet().iterator().next());
                }
            }
            return before > 0 && after == 0;
        }
    }
}
