package io.holdfast.protocols.mqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;

/** Finds a property that a packet of MQTT 5 has twice. The decoder keeps only the last one, so this class reads the bytes. Any thread. */
final class RepeatedProperties {
    private static final int PACKET_ID_BYTES = 2;
    private static final int REASON_CODE_BYTES = 1;
    private static final int LEVEL_FLAGS_AND_KEEP_ALIVE_BYTES = 4;

    private RepeatedProperties() {}

    /**
     * @param bytes of the whole packet, which the decoder has accepted
     * @throws MqttError if a property other than a user property comes twice, or does not fit into the length of the properties
     */
    static void refuse(MqttMessage packet, ByteBuf bytes) {
        ByteBuf rest = bytes.slice().skipBytes(MqttCodec.fixedHeaderBytes(bytes));
        try {
            switch (packet.fixedHeader().messageType()) {
                case CONNECT -> {
                    checkAfter(LEVEL_FLAGS_AND_KEEP_ALIVE_BYTES, skipString(rest));
                    if (((MqttConnectMessage) packet).variableHeader().isWillFlag()) {
                        checkAfter(0, skipString(rest));
                    }
                }
                case PUBLISH ->
                    checkAfter(
                            packet.fixedHeader().qosLevel() == MqttQoS.AT_MOST_ONCE ? 0 : PACKET_ID_BYTES,
                            skipString(rest));
                case PUBACK, PUBREC, PUBREL, PUBCOMP -> checkAfter(PACKET_ID_BYTES + REASON_CODE_BYTES, rest);
                case SUBSCRIBE -> checkAfter(PACKET_ID_BYTES, rest);
                case DISCONNECT -> checkAfter(REASON_CODE_BYTES, rest);
                default -> {} // only user properties are allowed, or the packet is not
            }
        } catch (IndexOutOfBoundsException e) {
            throw MqttError.malformed("a property ends after the length of the properties");
        }
    }

    /** Some packets can end before their properties. */
    private static void checkAfter(int otherBytes, ByteBuf rest) {
        if (rest.readableBytes() <= otherBytes) {
            return;
        }
        ByteBuf properties = rest.readSlice(readNumber(rest.skipBytes(otherBytes)));
        long seen = 0; // the decoder accepts no id above 42
        while (properties.isReadable()) {
            int id = readNumber(properties);
            if (id != MqttProperties.USER_PROPERTY && (seen & (1L << id)) != 0) {
                throw MqttError.violation("send the property " + id + " only once");
            }
            seen |= 1L << id;
            skipValue(id, properties);
        }
    }

    private static void skipValue(int id, ByteBuf properties) {
        switch (id) {
            case MqttProperties.PAYLOAD_FORMAT_INDICATOR,
                    MqttProperties.REQUEST_PROBLEM_INFORMATION,
                    MqttProperties.REQUEST_RESPONSE_INFORMATION,
                    MqttProperties.MAXIMUM_QOS,
                    MqttProperties.RETAIN_AVAILABLE,
                    MqttProperties.WILDCARD_SUBSCRIPTION_AVAILABLE,
                    MqttProperties.SUBSCRIPTION_IDENTIFIER_AVAILABLE,
                    MqttProperties.SHARED_SUBSCRIPTION_AVAILABLE -> properties.skipBytes(Byte.BYTES);
            case MqttProperties.SERVER_KEEP_ALIVE,
                    MqttProperties.RECEIVE_MAXIMUM,
                    MqttProperties.TOPIC_ALIAS_MAXIMUM,
                    MqttProperties.TOPIC_ALIAS -> properties.skipBytes(Short.BYTES);
            case MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                    MqttProperties.SESSION_EXPIRY_INTERVAL,
                    MqttProperties.WILL_DELAY_INTERVAL,
                    MqttProperties.MAXIMUM_PACKET_SIZE -> properties.skipBytes(Integer.BYTES);
            case MqttProperties.SUBSCRIPTION_IDENTIFIER -> readNumber(properties);
            case MqttProperties.USER_PROPERTY -> skipString(skipString(properties));
            default -> skipString(properties);
        }
    }

    /** Binary data has the same form. */
    private static ByteBuf skipString(ByteBuf bytes) {
        return bytes.skipBytes(bytes.readUnsignedShort());
    }

    /** Seven bits in each byte, the lowest first. */
    private static int readNumber(ByteBuf bytes) {
        int number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes.readByte();
            number |= (next & 0x7F) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
