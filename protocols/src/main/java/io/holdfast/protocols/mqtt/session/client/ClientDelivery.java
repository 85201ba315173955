package io.holdfast.protocols.mqtt.session.client;

import io.holdfast.node.subject.live.LiveMessage;
import java.util.List;

/**
 * A message for one MQTT client. Deliveries that share the object {@code message} share its encoding too.
 *
 * @param packetId from 1 to 65,535; 0 for {@link Qos#AT_MOST_ONCE}
 * @param isRepeated an earlier connection may have got it with this packet id
 * @param subscriptionIds of the matching subscriptions that have one
 */
public record ClientDelivery(
        LiveMessage message,
        Qos qos,
        int packetId,
        boolean isRepeated,
        boolean retain,
        List<Integer> subscriptionIds) {}
