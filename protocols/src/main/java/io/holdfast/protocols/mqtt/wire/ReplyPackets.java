package io.holdfast.protocols.mqtt.wire;

import com.google.common.base.CharMatcher;
import io.holdfast.record.Truncation;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the packets of a node other than PUBLISH, for one MQTT client. A refusal has a reason string if the client accepts one. Any thread.
 *
 * @param packetBytesMax that the client accepts
 * @param wantsProblems whether a packet other than CONNACK and DISCONNECT may have a reason string
 */
record ReplyPackets(MqttVersion version, long packetBytesMax, boolean wantsProblems) {
    private static final int REASON_CHARS_MAX = 500;
    /** Some clients end their connection over other characters. */
    private static final CharMatcher PRINTABLE = CharMatcher.inRange(' ', '~');

    boolean isV5() {
        return version == MqttVersion.MQTT_5;
    }

    /** @param assignedId null if the client has chosen its id */
    byte[] connected(boolean isResumed, @Nullable String assignedId, int ownPacketBytesMax) {
        MqttProperties limits = new MqttProperties();
        limits.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, PublishHandler.IN_FLIGHT_MAX));
        limits.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS_MAXIMUM, MqttTopicNames.ALIASES_MAX));
        limits.add(new IntegerProperty(MqttProperties.MAXIMUM_PACKET_SIZE, ownPacketBytesMax));
        if (assignedId != null) {
            limits.add(new StringProperty(MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, assignedId));
        }
        boolean isPresent = isResumed && version != MqttVersion.MQTT_3_1;
        return MqttCodec.encode(connAck(MqttConnectReturnCode.CONNECTION_ACCEPTED, isPresent, limits), version);
    }

    /** Null if the version has no code for it, or the client accepts no such packet. */
    byte @Nullable [] refused(ReasonCode why, String detail) {
        Integer code = isV5() ? Integer.valueOf(why.value) : why.returnCode();
        if (code == null) {
            return null;
        }
        byte[] packet =
                explained(detail, reason -> connAck(MqttConnectReturnCode.valueOf(code.byteValue()), false, reason));
        return packet.length <= packetBytesMax ? packet : null;
    }

    private static MqttMessage connAck(MqttConnectReturnCode code, boolean isPresent, MqttProperties properties) {
        return new MqttConnAckMessage(
                header(MqttMessageType.CONNACK), new MqttConnAckVariableHeader(code, isPresent, properties));
    }

    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    byte[] step(MqttMessageType type, int packetId, ReasonCode code, @Nullable String problem) {
        return explained(
                wantsProblems ? problem : null,
                reason -> new MqttMessage(
                        header(type), new MqttPubReplyMessageVariableHeader(packetId, (byte) code.value, reason)));
    }

    /** @param codes for each filter, its QoS or a reason code */
    byte[] subscribed(int packetId, List<Integer> codes, @Nullable String problem) {
        int[] known = codes.stream()
                .mapToInt(code -> isV5() ? code : Math.min(code, ReasonCode.FAILURE_MIN))
                .toArray();
        return explained(
                wantsProblems ? problem : null,
                reason -> new MqttSubAckMessage(
                        header(MqttMessageType.SUBACK),
                        new MqttMessageIdAndPropertiesVariableHeader(packetId, reason),
                        new MqttSubAckPayload(known)));
    }

    byte[] unsubscribed(int packetId, List<ReasonCode> codes) {
        List<Short> known =
                isV5() ? codes.stream().map(code -> (short) code.value).toList() : List.of();
        return MqttCodec.encode(
                new MqttUnsubAckMessage(
                        header(MqttMessageType.UNSUBACK),
                        MqttMessageIdVariableHeader.from(packetId),
                        new MqttUnsubAckPayload(known)),
                version);
    }

    byte[] pong() {
        return MqttCodec.encode(MqttMessage.PINGRESP, version);
    }

    /** Only in version 5. */
    byte[] disconnect(ReasonCode why, String detail) {
        return explained(
                detail,
                reason -> new MqttMessage(
                        header(MqttMessageType.DISCONNECT),
                        new MqttReasonCodeAndPropertiesVariableHeader((byte) why.value, reason)));
    }

    private byte[] explained(@Nullable String detail, Function<MqttProperties, MqttMessage> packet) {
        if (detail != null && isV5()) {
            MqttProperties reason = new MqttProperties();
            reason.add(new StringProperty(MqttProperties.REASON_STRING, printable(detail)));
            byte[] bytes = MqttCodec.encode(packet.apply(reason), version);
            if (bytes.length <= packetBytesMax) {
                return bytes;
            }
        }
        return MqttCodec.encode(packet.apply(MqttProperties.NO_PROPERTIES), version);
    }

    /** For a text that can quote the client. */
    static String printable(String text) {
        return PRINTABLE.negate().replaceFrom(Truncation.abbreviate(text, REASON_CHARS_MAX), '?');
    }

    private static MqttFixedHeader header(MqttMessageType type) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttFixedHeader(type, false, flags, false, 0);
    }
}
