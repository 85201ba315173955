package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.PublishMarks;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.Subscription;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the subscriptions that match a message say together. The client gets one copy for all of them.
 *
 * @param qos the highest of them
 * @param scan the highest {@link Subscribed#scan}
 * @param isConfirmed whether one of them {@link Subscribed#isConfirmed}
 */
record Match(Qos qos, boolean retainAsPublished, List<Integer> ids, long scan, boolean isConfirmed, boolean readsLogs) {
    static Match of(Subscribed subscribed) {
        Subscription options = subscribed.options;
        return new Match(
                options.qos(),
                options.retainAsPublished(),
                options.id() == 0 ? List.of() : List.of(options.id()),
                subscribed.scan,
                subscribed.isConfirmed,
                subscribed.readsLogs());
    }

    /** Null without subscriptions. */
    static @Nullable Match of(List<Subscribed> subscriptions) {
        Match all = null;
        for (Subscribed one : subscriptions) {
            all = all == null ? of(one) : all.with(of(one));
        }
        return all;
    }

    private Match with(Match other) {
        return new Match(
                qos.level() >= other.qos.level() ? qos : other.qos,
                retainAsPublished || other.retainAsPublished,
                Stream.concat(ids.stream(), other.ids.stream()).distinct().toList(),
                Math.max(scan, other.scan),
                isConfirmed || other.isConfirmed,
                readsLogs || other.readsLogs);
    }

    Match withQos(Qos other) {
        return new Match(other, retainAsPublished, ids, scan, isConfirmed, readsLogs);
    }

    /** The retain flag of a new message. */
    boolean retains(LiveMessage message) {
        return retainAsPublished && PublishMarks.isRetained(message.record());
    }
}
