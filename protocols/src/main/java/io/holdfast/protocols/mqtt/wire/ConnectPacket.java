package io.holdfast.protocols.mqtt.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.node.gateway.Logins;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import io.holdfast.protocols.mqtt.session.client.Will;
import io.holdfast.protocols.mqtt.wire.SentProperties.Place;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The fields of MQTT's CONNECT packet.
 *
 * @param isBridge whether the client has said that it is another broker, in the way of Mosquitto
 * @param hasAssignedId whether the client has left the choice of its id to the node
 * @param authorization as in HTTP; null if the client has sent no password
 * @param keepAliveSeconds 0 if the client may be silent for any time
 * @param packetBytesMax of a packet that the client accepts
 * @param wantsProblems whether a refusing answer may have a reason string
 */
record ConnectPacket(
        MqttVersion version,
        boolean isBridge,
        SessionRequest request,
        boolean hasAssignedId,
        @Nullable String authorization,
        int keepAliveSeconds,
        long packetBytesMax,
        boolean wantsProblems) {
    /** So many bytes of a CONNECT have the level of the protocol. */
    static final int HEAD_BYTES = 14;

    private static final int BRIDGE = 0x80;
    private static final int PACKET_IDS = 65_535;

    /** The version in which to refuse a CONNECT that cannot be decoded. Its fixed header has arrived. */
    static MqttVersion versionOfRefusal(ByteBuf packet) {
        int level = levelIndex(packet);
        return level >= 0 && packet.getByte(level) == MqttVersion.MQTT_5.protocolLevel()
                ? MqttVersion.MQTT_5
                : MqttVersion.MQTT_3_1_1;
    }

    /** The level follows the name of the protocol. -1 if the bytes end before it. */
    private static int levelIndex(ByteBuf packet) {
        int name = packet.readerIndex() + MqttCodec.fixedHeaderBytes(packet) + Short.BYTES;
        int level = name > packet.writerIndex() ? name : name + packet.getUnsignedShort(name - Short.BYTES);
        return level < packet.writerIndex() ? level : -1;
    }

    /** @throws MqttError if the node refuses the packet */
    static ConnectPacket of(ByteBuf packet) {
        int level = levelIndex(packet);
        boolean isBridge = level >= 0
                && (packet.getByte(level) & BRIDGE) != 0
                && (packet.getUnsignedByte(level) & ~BRIDGE) < MqttVersion.MQTT_5.protocolLevel();
        if (isBridge) {
            packet.setByte(level, packet.getByte(level) & ~BRIDGE);
        }
        return of(MqttCodec.decodeConnect(packet), isBridge);
    }

    private static ConnectPacket of(MqttConnectMessage connect, boolean isBridge) {
        MqttConnectVariableHeader header = connect.variableHeader();
        MqttVersion version = MqttVersion.fromProtocolNameAndLevel(header.name(), (byte) header.version());
        boolean isV5 = version == MqttVersion.MQTT_5;
        SentProperties properties = Place.CONNECT.read(header.properties());
        checkLogin(header, properties, isV5);
        properties.flag(MqttProperties.REQUEST_RESPONSE_INFORMATION, false);
        String id = connect.payload().clientIdentifier();
        if (id.isEmpty() && !isV5 && !header.isCleanSession()) {
            throw new MqttError(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "send a client id, or ask for a clean session");
        }
        long expiry = isV5 || header.isCleanSession() ? 0 : SessionRequest.NEVER;
        return new ConnectPacket(
                version,
                isBridge,
                new SessionRequest(
                        id.isEmpty() ? "auto-" + UUID.randomUUID() : id,
                        header.isCleanSession(),
                        properties.number(MqttProperties.SESSION_EXPIRY_INTERVAL, expiry),
                        will(header, connect.payload()),
                        (int) properties.positive(MqttProperties.RECEIVE_MAXIMUM, PACKET_IDS),
                        title(version),
                        !isV5),
                id.isEmpty(),
                authorization(connect.payload()),
                header.keepAliveTimeSeconds(),
                properties.positive(MqttProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE),
                properties.flag(MqttProperties.REQUEST_PROBLEM_INFORMATION, true));
    }

    private static void checkLogin(MqttConnectVariableHeader header, SentProperties properties, boolean isV5) {
        if (properties.has(MqttProperties.AUTHENTICATION_METHOD)) {
            throw new MqttError(
                    ReasonCode.BAD_AUTHENTICATION_METHOD, "log in with a password, a token or a certificate");
        }
        if (properties.has(MqttProperties.AUTHENTICATION_DATA)) {
            throw MqttError.violation("authentication data needs a method");
        }
        if (!isV5 && header.hasPassword() && !header.hasUserName()) {
            throw MqttError.malformed("a password needs a user name, which may be empty");
        }
    }

    private static @Nullable Will will(MqttConnectVariableHeader header, MqttConnectPayload payload) {
        if (header.isWillFlag() ? header.willQos() > 2 : header.willQos() > 0 || header.isWillRetain()) {
            throw MqttError.malformed("the flags of the will are invalid");
        }
        if (!header.isWillFlag()) {
            return null;
        }
        if (payload.willTopic() == null) { // the decoder has skipped it
            throw new MqttError(ReasonCode.TOPIC_NAME_INVALID, "give the will a shorter topic");
        }
        SentProperties properties = Place.WILL.read(payload.willProperties());
        LiveMessage message =
                properties.toMessage(MqttTopicNames.toPublish(payload.willTopic()), payload.willMessageInBytes());
        return new Will(
                new Publication(message, Qos.of(header.willQos()), header.isWillRetain()),
                properties.number(MqttProperties.WILL_DELAY_INTERVAL, 0));
    }

    /** Without a user, the password is an API key or a token. */
    private static @Nullable String authorization(MqttConnectPayload payload) {
        byte[] password = payload.passwordInBytes();
        if (password == null || password.length == 0) {
            return null;
        }
        String user = payload.userName();
        String secret = new String(password, UTF_8);
        return user == null || user.isEmpty() ? "Bearer " + secret : Logins.basic(user, secret);
    }

    private static String title(MqttVersion version) {
        return switch (version) {
            case MQTT_3_1 -> "MQTT 3.1";
            case MQTT_3_1_1 -> "MQTT 3.1.1";
            case MQTT_5 -> "MQTT 5";
        };
    }
}
