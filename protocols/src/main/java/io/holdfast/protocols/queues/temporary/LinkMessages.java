package io.holdfast.protocols.queues.temporary;

import com.google.protobuf.ByteString;
import io.holdfast.internal.v1.TemporaryMessage;
import io.holdfast.internal.v1.TemporaryVerdict;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;

/** Converts AMQP and STOMP messages and their settlements for the links between nodes. */
final class LinkMessages {
    private static final MessageProperty[] PROPERTIES = MessageProperty.values();

    private LinkMessages() {}

    static TemporaryMessage write(BrokerMessage message) {
        TemporaryMessage.Builder sent = TemporaryMessage.newBuilder()
                .setExchange(message.exchange())
                .setRoutingKey(message.routingKey())
                .putAllHeaders(message.headers())
                .setBody(message.body());
        for (MessageProperty property : PROPERTIES) {
            ByteString value = message.properties().bytes(property);
            if (value != null) {
                sent.putProperties(property.ordinal(), value);
            }
        }
        return sent.build();
    }

    static BrokerMessage read(TemporaryMessage sent) {
        MessageProperties.Builder properties = new MessageProperties.Builder();
        sent.getPropertiesMap().forEach((position, value) -> properties.set(PROPERTIES[position], value));
        return new BrokerMessage(
                sent.getExchange(), sent.getRoutingKey(), properties.build(), sent.getHeadersMap(), sent.getBody());
    }

    static TemporaryVerdict write(Verdict verdict) {
        return switch (verdict) {
            case ACCEPT -> TemporaryVerdict.TEMPORARY_VERDICT_ACCEPT;
            case REQUEUE -> TemporaryVerdict.TEMPORARY_VERDICT_REQUEUE;
            case REJECT -> TemporaryVerdict.TEMPORARY_VERDICT_REJECT;
            case UNSEEN -> TemporaryVerdict.TEMPORARY_VERDICT_UNSEEN;
            case RELEASE -> TemporaryVerdict.TEMPORARY_VERDICT_RELEASE;
        };
    }

    static Verdict read(TemporaryVerdict verdict) {
        return switch (verdict) {
            case TEMPORARY_VERDICT_ACCEPT -> Verdict.ACCEPT;
            case TEMPORARY_VERDICT_REQUEUE -> Verdict.REQUEUE;
            case TEMPORARY_VERDICT_REJECT -> Verdict.REJECT;
            case TEMPORARY_VERDICT_UNSEEN -> Verdict.UNSEEN;
            default -> Verdict.RELEASE;
        };
    }
}
