package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The combined options of the MQTT subscriptions that match a message. The client gets one copy for all of them.
 *
 * @param qos the highest of them
 * @param scan the highest {@link ActiveSubscription#scan}
 * @param isConfirmed whether one of them {@link ActiveSubscription#isConfirmed}
 */
record SubscriptionMatch(
        Qos qos, boolean retainAsPublished, List<Integer> ids, long scan, boolean isConfirmed, boolean readsLogs) {
    static SubscriptionMatch of(ActiveSubscription subscribed) {
        ClientSubscription options = subscribed.options;
        return new SubscriptionMatch(
                options.qos(),
                options.retainAsPublished(),
                options.id() == 0 ? List.of() : List.of(options.id()),
                subscribed.scan,
                subscribed.isConfirmed,
                subscribed.readsLogs());
    }

    /** Null without subscriptions. */
    static @Nullable SubscriptionMatch of(List<ActiveSubscription> subscriptions) {
        SubscriptionMatch all = null;
        for (ActiveSubscription one : subscriptions) {
            all = all == null ? of(one) : all.with(of(one));
        }
        return all;
    }

    private SubscriptionMatch with(SubscriptionMatch other) {
        return new SubscriptionMatch(
                qos.level() >= other.qos.level() ? qos : other.qos,
                retainAsPublished || other.retainAsPublished,
                Stream.concat(ids.stream(), other.ids.stream()).distinct().toList(),
                Math.max(scan, other.scan),
                isConfirmed || other.isConfirmed,
                readsLogs || other.readsLogs);
    }

    SubscriptionMatch withQos(Qos other) {
        return new SubscriptionMatch(other, retainAsPublished, ids, scan, isConfirmed, readsLogs);
    }

    /** The retain flag of a new message. */
    boolean retains(LiveMessage message) {
        return retainAsPublished && PublishHeaders.isRetained(message.record());
    }
}
