package io.holdfast.protocols.mqtt.wire;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.mqtt.session.client.DeliveryAck;
import io.holdfast.protocols.mqtt.wire.SentProperties.Place;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.concurrent.CompletableFuture;

/** Handles the packets of an MQTT client that is connected. On the event loop. */
final class MqttSession {
    private static final int STEP_BYTES_BEFORE_V5 = 4;
    private static final int DISCONNECT_BYTES_BEFORE_V5 = 2;

    private final MqttContext context;
    private final PublishHandler publishes;
    private final SubscribeHandler subscribes;

    MqttSession(MqttContext context, boolean isBridge) {
        this.context = context;
        this.publishes = new PublishHandler(context);
        this.subscribes = new SubscribeHandler(context, isBridge);
    }

    /** Returns true, and pauses the connection, if the first packet must wait for changes of subscriptions. Acknowledgements never wait. */
    boolean defers(ByteBuf arrived) {
        int type = arrived.getUnsignedByte(arrived.readerIndex()) >> 4;
        CompletableFuture<Void> turn = subscribes.turnOf(type);
        if (turn.isDone() || (type >= MqttMessageType.PUBACK.value() && type <= MqttMessageType.PUBCOMP.value())) {
            return false;
        }
        context.connection.pauseUntil(turn);
        return true;
    }

    /**
     * @throws MqttError if the packet breaks a rule
     * @throws Refusal if the core refuses a packet that has no answer
     */
    void handle(ByteBuf bytes) {
        MqttMessage packet = MqttCodec.decode(bytes, context.replies.version());
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBLISH -> publishes.publish((MqttPublishMessage) packet);
            case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
                checkSizeBeforeV5(bytes, STEP_BYTES_BEFORE_V5);
                step(type, (MqttPubReplyMessageVariableHeader) packet.variableHeader());
            }
            case SUBSCRIBE -> subscribes.subscribe((MqttSubscribeMessage) packet, bytes);
            case UNSUBSCRIBE -> subscribes.unsubscribe((MqttUnsubscribeMessage) packet);
            case PINGREQ ->
                context.replyQueue.after(context.session.settled(), none -> context.send(context.replies.pong()));
            case DISCONNECT -> {
                checkSizeBeforeV5(bytes, DISCONNECT_BYTES_BEFORE_V5);
                var header = (MqttReasonCodeAndPropertiesVariableHeader) packet.variableHeader();
                context.leave(
                        header.reasonCode() != ReasonCode.SUCCESS.value, Place.DISCONNECT.read(header.properties()));
            }
            default -> throw MqttError.violation("the node expects no " + type);
        }
    }

    /** The decoder reads a reason code in any version. */
    private void checkSizeBeforeV5(ByteBuf bytes, int size) {
        if (!context.replies.isV5() && bytes.readableBytes() > size) {
            throw MqttError.malformed("the packet has bytes after its last field");
        }
    }

    private void step(MqttMessageType type, MqttPubReplyMessageVariableHeader header) {
        Place.ACKNOWLEDGEMENT.read(header.properties());
        int packetId = header.messageId();
        if (type == MqttMessageType.PUBREL) {
            publishes.release(packetId);
            return;
        }
        DeliveryAck answer = answer(type, Byte.toUnsignedInt(header.reasonCode()) >= ReasonCode.FAILURE_MIN);
        boolean isKnown;
        try {
            isKnown = context.session.answered(packetId, answer);
        } catch (Refusal e) {
            throw MqttError.violation(e.message());
        }
        if (!isKnown && answer == DeliveryAck.RECEIVED) {
            context.send(context.replies.step(
                    MqttMessageType.PUBREL, packetId, ReasonCode.PACKET_IDENTIFIER_NOT_FOUND, null));
        }
    }

    private static DeliveryAck answer(MqttMessageType type, boolean isFailure) {
        return switch (type) {
            case PUBACK -> DeliveryAck.ACKNOWLEDGED;
            case PUBREC -> isFailure ? DeliveryAck.REFUSED : DeliveryAck.RECEIVED;
            default -> DeliveryAck.COMPLETED;
        };
    }
}
