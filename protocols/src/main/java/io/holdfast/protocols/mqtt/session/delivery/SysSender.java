package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.subject.Subject;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends an MQTT session the status of its node, as if that were retained at QoS 0. The values are not published, because each node has its
 * own. Only on the thread of the session.
 */
final class SysSender {
    private static final String PREFIX = "$SYS/";
    private static final int TICKS = 10;

    private final SessionListener listener;
    private final SubscriptionTable table;
    private final Map<Subject, LiveMessage> sent = new HashMap<>(0);
    private boolean isWanted;
    private int ticks;

    SysSender(SessionListener listener, SubscriptionTable table) {
        this.listener = listener;
        this.table = table;
    }

    void added(ActiveSubscription subscribed) {
        isWanted |= subscribed.name().startsWith(PREFIX);
    }

    void sendRetained(ActiveSubscription subscribed) {
        if (subscribed.name().startsWith(PREFIX)) {
            listener.status().stream()
                    .filter(value -> subscribed.matches(value.subject()))
                    .forEach(value -> send(value, SubscriptionMatch.of(subscribed), true));
        }
    }

    /** Sends the values that have changed. */
    void tick() {
        if (!isWanted || ++ticks % TICKS != 0) {
            return;
        }
        for (LiveMessage value : listener.status()) {
            SubscriptionMatch match =
                    SubscriptionMatch.of(table.matching(value.subject(), (one, filter) -> one.isConfirmed));
            LiveMessage last = sent.get(value.subject());
            if (match != null
                    && (last == null
                            || !Arrays.equals(
                                    last.record().value(), value.record().value()))) {
                send(value, match, match.retainAsPublished());
            }
        }
    }

    private void send(LiveMessage value, SubscriptionMatch match, boolean retain) {
        sent.put(value.subject(), value);
        listener.deliverLive(new ClientDelivery(value, Qos.AT_MOST_ONCE, 0, false, retain, match.ids()));
    }
}
