package io.holdfast.protocols.mqtt.wire;

import io.holdfast.node.gateway.OutgoingBytes;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.PublishProperties;
import io.holdfast.protocols.mqtt.session.client.PublishProperties.UserProperty;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.WallClock;
import io.holdfast.subject.SubjectPaths;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import org.jspecify.annotations.Nullable;

/**
 * Encodes deliveries as MQTT's PUBLISH packets. One thread gives a message to all its subscribers, so each thread keeps its last packet. Any
 * thread.
 */
final class PublishPackets {
    private static final int KEPT_BYTES_MAX = 64 << 10;
    private static final byte[] EMPTY = {};
    private static final ThreadLocal<PublishPackets> OF_THREAD = ThreadLocal.withInitial(PublishPackets::new);

    private @Nullable ClientDelivery last;
    private boolean isV5;
    private byte[] packet = EMPTY;
    private int packetIdIndex;

    private PublishPackets() {}

    /** The payload if it is large, and otherwise no bytes. All subscribers get the same array. */
    static byte[] sharedPayload(ClientDelivery delivery) {
        byte[] payload = delivery.message().record().value();
        return payload == null || payload.length < OutgoingBytes.SHARED_BYTES_MIN ? EMPTY : payload;
    }

    /** The packet without its {@link #sharedPayload}. Above QoS 0, the bytes are valid only until the thread calls again. */
    static byte[] of(ClientDelivery delivery, boolean isV5) {
        return OF_THREAD.get().packet(delivery, isV5);
    }

    private byte[] packet(ClientDelivery delivery, boolean wantsV5) {
        if (last != null && isV5 == wantsV5 && differOnlyInPacketId(last, delivery)) {
            if (delivery.qos() != Qos.AT_MOST_ONCE) {
                packet[packetIdIndex] = (byte) (delivery.packetId() >> Byte.SIZE);
                packet[packetIdIndex + 1] = (byte) delivery.packetId();
            }
            return packet;
        }
        MqttProperties properties = wantsV5 ? properties(delivery) : MqttProperties.NO_PROPERTIES;
        byte[] encoded = encode(delivery, properties, wantsV5 ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1);
        // What is left of an expiry changes with the time.
        if (encoded.length + sharedPayload(delivery).length <= KEPT_BYTES_MAX
                && properties.getProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL) == null) {
            ByteBuf bytes = Unpooled.wrappedBuffer(encoded);
            int name = MqttCodec.fixedHeaderBytes(bytes);
            packetIdIndex = name + Short.BYTES + bytes.getUnsignedShort(name);
            packet = encoded;
            isV5 = wantsV5;
            last = delivery;
        }
        return encoded;
    }

    @SuppressWarnings("ReferenceEquality") // equal content would have to be compared byte by byte
    private static boolean differOnlyInPacketId(ClientDelivery one, ClientDelivery other) {
        return one.message() == other.message()
                && one.qos() == other.qos()
                && one.retain() == other.retain()
                && one.isRepeated() == other.isRepeated()
                && one.subscriptionIds().equals(other.subscriptionIds());
    }

    private static byte[] encode(ClientDelivery delivery, MqttProperties properties, MqttVersion version) {
        LiveMessage message = delivery.message();
        byte[] payload = message.record().value();
        MqttQoS qos = MqttQoS.valueOf(delivery.qos().level());
        int sharedBytes = sharedPayload(delivery).length;
        byte[] packet = MqttCodec.encode(
                new MqttPublishMessage(
                        new MqttFixedHeader(MqttMessageType.PUBLISH, delivery.isRepeated(), qos, delivery.retain(), 0),
                        new MqttPublishVariableHeader(
                                PacketText.encoded(SubjectPaths.path(message.subject())),
                                delivery.packetId(),
                                properties),
                        Unpooled.wrappedBuffer(payload == null || sharedBytes > 0 ? EMPTY : payload)),
                version);
        return sharedBytes == 0 ? packet : MqttCodec.lengthened(packet, sharedBytes);
    }

    private static MqttProperties properties(ClientDelivery delivery) {
        LiveMessage message = delivery.message();
        PublishProperties kept = PublishProperties.of(message.record(), WallClock.millis());
        MqttProperties properties = new MqttProperties();
        if (kept.payloadFormat() != null) {
            properties.add(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, kept.payloadFormat()));
        }
        if (kept.expirySeconds() > 0) {
            properties.add(new IntegerProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (int) kept.expirySeconds()));
        }
        if (kept.contentType() != null) {
            properties.add(new StringProperty(MqttProperties.CONTENT_TYPE, PacketText.encoded(kept.contentType())));
        }
        if (message.replyTo() != null) {
            properties.add(new StringProperty(
                    MqttProperties.RESPONSE_TOPIC, PacketText.encoded(SubjectPaths.path(message.replyTo()))));
        }
        if (kept.correlation() != null) {
            properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, kept.correlation()));
        }
        for (int id : delivery.subscriptionIds()) {
            properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, id));
        }
        for (UserProperty property : kept.user()) {
            properties.add(new MqttProperties.UserProperty(
                    PacketText.encoded(property.name()), PacketText.encoded(property.value())));
        }
        return properties;
    }
}
