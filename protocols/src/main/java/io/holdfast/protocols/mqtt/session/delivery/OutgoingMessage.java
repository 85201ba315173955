package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import java.util.List;

/**
 * A message on its way to the MQTT client, before it has a packet id.
 *
 * @param origin where a later connection finds the message again
 */
record OutgoingMessage(LiveMessage message, Qos qos, boolean retain, List<Integer> subscriptionIds, Origin origin) {
    sealed interface Origin {}

    record InLog(long topicId, int partition, long offset) implements Origin {}

    record IsRetained(Subject subject) implements Origin {}

    /** The queue group delivers it again, to any member. */
    record Leased(HeldMessage lease) implements Origin {}

    /** A message that a topic stores. */
    static OutgoingMessage of(LiveMessage message, SubscriptionMatch match, Origin origin) {
        Qos qos = LoggedMessage.qos(message.record()).atMost(match.qos());
        return new OutgoingMessage(
                message, qos, origin instanceof IsRetained || match.retains(message), match.ids(), origin);
    }

    ClientDelivery toDelivery(int packetId, boolean isRepeated) {
        return new ClientDelivery(message, qos, packetId, isRepeated, retain, subscriptionIds);
    }
}
