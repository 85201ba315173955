package io.holdfast.node.subject.live;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.common.base.CharMatcher;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.config.LiveLimits;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to the present subscribers, at most once. A node has one bus. It checks no permissions and stores nothing. Any thread;
 * no method blocks.
 */
public final class LiveBus {
    public static final int GROUP_BYTES_MAX = 256;

    private static final int SUBSCRIPTION_BYTES = 550;
    private static final int GROUP_MEMBER_BYTES = 150;

    final LivePeers peers;

    private final LiveLimits limits;
    private final BacklogBudget budget;
    private final InterestAnnouncements announcements;
    private final LiveDispatcher dispatcher;
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final LiveGroupLimit groups = new LiveGroupLimit();

    /** A bus of one node, until {@link LiveLinks} links it to others. */
    public LiveBus(LiveLimits limits, MemoryBudget memory, MetricRegistry registry) {
        this(limits, memory, registry, LiveSettings.DEFAULT);
    }

    LiveBus(LiveLimits limits, MemoryBudget memory, MetricRegistry registry, LiveSettings settings) {
        this.limits = limits;
        LiveMetrics metrics = new LiveMetrics(registry);
        budget = new BacklogBudget(limits, memory.share(MemoryUse.LIVE), metrics.droppedSlow, settings.nanos());
        announcements = new InterestAnnouncements(settings.exactInterestsMax());
        peers = new LivePeers(announcements, memory.share(MemoryUse.LINKS), settings, metrics.droppedBetweenNodes);
        dispatcher = new LiveDispatcher(peers, metrics, memory.share(MemoryUse.CONNECTIONS));
        registry.register("holdfast.live.linked.nodes", (Gauge<Long>) peers::linked);
        registry.register("holdfast.live.subscriptions", (Gauge<Integer>) subscriptions::get);
        registry.register("holdfast.live.pending.bytes", (Gauge<Long>) budget::usedBytes);
    }

    /**
     * The subscription gets this node's messages at once, and those of the other nodes after {@link #announced}.
     *
     * @param group of all subscriptions in the cluster that have this group and match a message, one gets it
     * @param wantsLogs whether it also gets the records that are written to topics
     * @throws Refusal INVALID_REQUEST for an invalid group, and QUOTA_EXCEEDED if the node has too many subscriptions or live groups
     */
    public LiveSubscription subscribe(
            SubjectFilter filter, @Nullable String group, boolean wantsLogs, LiveReceiver receiver) {
        if (group != null) {
            checkGroup(group);
        }
        if (subscriptions.incrementAndGet() > limits.subscriptionsMax()) {
            subscriptions.decrementAndGet();
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "end other subscriptions, use another node, or raise live.subscriptions: this node has "
                            + limits.subscriptionsMax());
        }
        if (group != null) {
            join(group);
        }
        Interest interest = new Interest(filter, group, wantsLogs, wantsLogs && filter.isExact());
        LiveSubscription subscription = new LiveSubscription(this, interest, announcements.add(interest), receiver);
        dispatcher.add(subscription);
        return subscription;
    }

    /** About the heap of a subscription. Its copy on another node needs less. */
    public static int heapBytes(SubjectFilter filter, @Nullable String group) {
        return SUBSCRIPTION_BYTES
                + heapBytes(filter.toString())
                + (group == null ? 0 : GROUP_MEMBER_BYTES + heapBytes(group));
    }

    private static int heapBytes(String text) {
        return CharMatcher.ascii().matchesAllOf(text) ? text.length() : 2 * text.length();
    }

    private static void checkGroup(String group) {
        if (group.isEmpty()
                || group.getBytes(StandardCharsets.UTF_8).length > GROUP_BYTES_MAX
                || group.chars().anyMatch(c -> c == ' ' || Character.isISOControl(c))) {
            throw Refusal.invalid("give the live group a name of 1 to " + GROUP_BYTES_MAX
                    + " bytes, without spaces or control characters");
        }
    }

    private void join(String group) {
        try {
            groups.addMember(group);
        } catch (Refusal e) {
            subscriptions.decrementAndGet();
            throw e;
        }
    }

    void remove(LiveSubscription subscription) {
        dispatcher.remove(subscription);
        announcements.remove(subscription.announced);
        String group = subscription.interest.group();
        if (group != null) {
            groups.removeMember(group);
        }
        subscriptions.decrementAndGet();
    }

    /** A subscriber has lost a message. One with a backlog learns of it. */
    void countDropped(@Nullable SubscriberBacklog backlog) {
        if (backlog == null) {
            budget.dropped.inc();
        } else {
            backlog.countDropped(1);
        }
    }

    LivePeer addPeer(int node) {
        return peers.add(node, dispatcher);
    }

    /** Completes when every reachable node knows all subscriptions so far, and after 1 s at the latest. It never fails. */
    public CompletableFuture<Void> announced() {
        return peers.announced();
    }

    /** Completes when the nodes that keep up have delivered the messages so far, and after 1 s at the latest. It never fails. */
    public CompletableFuture<Void> delivered() {
        return peers.delivered();
    }

    /**
     * Delivers a message on the calling thread. If it has a reply subject and no home, and no subscriber takes it, the subscriptions of
     * the reply subject on this node get {@link LiveReceiver#noResponders}: during this call, or when the other nodes have answered.
     *
     * @param sender is passed to the receivers on this node. It may be a {@link PausableSender}
     * @return false if no subscriber is interested
     */
    public boolean publish(LiveMessage message, @Nullable Object sender) {
        return publish(message, sender, false);
    }

    /** @param isTaken whether a queue gets the message, so that a request does not lack responders */
    public boolean publish(LiveMessage message, @Nullable Object sender, boolean isTaken) {
        return dispatcher.publish(message, sender, isTaken);
    }

    /**
     * Opens the backlog of a connection or stream. Its owner must close it.
     *
     * @param discard is called if the subscriber reads nothing and the node needs the memory. The owner must then release the bytes soon,
     *     by discarding the messages or by closing the connection. It runs inside {@link SubscriberBacklog#offer} of any backlog, so it must pass
     *     work that needs a lock to an executor
     */
    public SubscriberBacklog openBacklog(Runnable discard) {
        return budget.open(discard);
    }

    /** Whether a subscription on any node matches the subject. */
    public boolean hasSubscriber(Subject subject) {
        return dispatcher.targets.anyOverlaps(SubjectFilter.of(subject), interest -> true);
    }

    /** The listener learns of interest from now on. */
    public void watchLogs(LogListener listener) {
        dispatcher.logListeners.add(listener);
    }

    /** Whether any node wants records from a topic that lists this filter. It visits all filters with the same first token. */
    public boolean wantsListed(SubjectFilter listed) {
        return dispatcher.targets.anyOverlaps(listed, interest -> interest.accepts(Origin.LOG));
    }

    /** Whether any node wants the records whose subject is this name of their topic. */
    public boolean wantsByName(Subject name) {
        return dispatcher.targets.anyOverlaps(SubjectFilter.of(name), interest -> interest.accepts(Origin.LOG_BY_NAME));
    }

    /** Whether a subscription on any node has exactly this subject. Those beyond the limit of a node's exact interests count only there. */
    public boolean hasExactSubscriber(Subject subject) {
        return dispatcher.targets.anyOverlaps(
                SubjectFilter.of(subject), interest -> interest.filter().isExact());
    }
}
