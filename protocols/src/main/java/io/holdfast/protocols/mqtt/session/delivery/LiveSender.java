package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SessionSubscription;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends an MQTT session the messages that it gets at most once. It runs on the threads of their publishers. */
final class LiveSender {
    /** About what the session keeps for a filter, without its name. */
    private static final int FILTER_BYTES = 450;

    private static final int SHARED_FILTER_BYTES = 6 << 10;

    final LiveEnds ends = new LiveEnds();

    private final SessionConnection client;
    private final SubscriptionTable table;
    private final Predicate<LiveMessage> comesFromLog;
    private final RetainedScans retained;
    private final LiveOrder order;
    private volatile boolean isRunning;

    LiveSender(
            SessionConnection client,
            SubscriptionTable table,
            Predicate<LiveMessage> comesFromLog,
            RetainedScans retained,
            LiveOrder order) {
        this.client = client;
        this.table = table;
        this.comesFromLog = comesFromLog;
        this.retained = retained;
        this.order = order;
    }

    void start() {
        isRunning = true;
    }

    boolean isRunning() {
        return isRunning;
    }

    /**
     * Subscribes at the router. The subscription gets no messages until it is active.
     *
     * @throws Refusal if the user lacks the permission for its first filter, or a limit is reached
     */
    void subscribe(ActiveSubscription subscribed) {
        String group = subscribed.isShared() ? SharedGroups.name(subscribed.name()) : null;
        LiveReceiver receiver = new Receiver(subscribed);
        for (SubjectFilter filter : subscribed.options.filters()) {
            try {
                subscribed.live.add(
                        subscribed.live.isEmpty()
                                ? client.router().subscribe(filter, group, true, receiver, client::fail)
                                : client.router().subscribeAlso(filter, group, receiver, client::fail));
                subscribed.filters.add(filter);
            } catch (Refusal refusal) {
                // A permission for a.> is enough for a/#, which then lacks the subject a.
                if (subscribed.filters.isEmpty() || refusal.reason() != ErrorReason.ERROR_REASON_PERMISSION_DENIED) {
                    subscribed.close();
                    throw refusal;
                }
            }
        }
    }

    private final class Receiver implements LiveReceiver {
        private final ActiveSubscription subscribed;

        Receiver(ActiveSubscription subscribed) {
            this.subscribed = subscribed;
        }

        @Override
        public boolean receive(LiveMessage message, @Nullable Object sender) {
            if (!subscribed.isActive || subscribed.hides(message.subject())) {
                return false;
            }
            ends.arrived(message.place());
            SubscriptionMatch match = match(message, sender);
            if (match == null) {
                return false;
            }
            if (isStored(message, match)) {
                expectFromLog(message);
                return true; // otherwise a live group would try its other members
            }
            if (!isRunning || !match.isConfirmed()) {
                return false;
            }
            retained.sent(message);
            ClientDelivery delivery =
                    new ClientDelivery(message, Qos.AT_MOST_ONCE, 0, false, match.retains(message), match.ids());
            // Another member of a live group can take what this connection cannot.
            return subscribed.isShared() ? client.listener().deliverLive(delivery) : order.send(delivery, match);
        }

        private void expectFromLog(LiveMessage message) {
            RecordLocation place = message.place();
            if (place != null && !subscribed.isShared()) {
                order.expect(message.subject(), place);
            }
        }

        /** Null if the message is not for this subscription, or an overlapping one sends it. */
        private @Nullable SubscriptionMatch match(LiveMessage message, @Nullable Object sender) {
            if (!table.mayOverlap(subscribed)) {
                return isLeftOut(subscribed, message, sender) ? null : SubscriptionMatch.of(subscribed);
            }
            boolean isByName = message.origin() == LiveMessage.Origin.LOG_BY_NAME;
            List<ActiveSubscription> all = table.matching(
                    message.subject(),
                    (one, filter) ->
                            one.isActive && (!isByName || filter.isExact()) && !isLeftOut(one, message, sender));
            return !all.isEmpty() && all.get(0).equals(subscribed) ? SubscriptionMatch.of(all) : null;
        }

        private boolean isLeftOut(ActiveSubscription one, LiveMessage message, @Nullable Object sender) {
            return one.options.noLocal() && (client.router().equals(sender) || client.hasPublished(message));
        }

        private boolean isStored(LiveMessage message, SubscriptionMatch match) {
            if (message.home() == null) {
                return false;
            }
            return subscribed.isShared()
                    ? subscribed.members.stream().anyMatch(member -> member.follows(message))
                    : match.readsLogs() && comesFromLog.test(message);
        }

        @Override
        public SessionSubscription describe() {
            return SessionParts.view(ActiveSubscription.toStored(subscribed.options).toBuilder()
                    .setSinceMs(subscribed.sinceMs)
                    .build());
        }

        @Override
        public int heapBytes() {
            return (subscribed.isShared() ? SHARED_FILTER_BYTES : FILTER_BYTES)
                    + 2 * subscribed.name().length();
        }

        @Override
        public boolean ignores(LiveMessage message) {
            SubscriptionMatch match = match(message, null);
            return match == null || isStored(message, match);
        }

        @Override
        public SubscriberBacklog backlog() {
            return client.listener().backlog();
        }
    }
}
