package io.holdfast.protocols.mqtt.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.wire.SentProperties.Place;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.List;

/**
 * A target for Jazzer, which the profile {@code fuzz} runs. Any bytes give a packet or a reason code, and leave nothing in the codec that
 * the thread's other connections use. A message that is accepted reaches a subscriber with its name and payload.
 */
public final class CodecFuzzer {
    private CodecFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) {
        for (MqttVersion version : MqttVersion.values()) {
            try {
                read(Unpooled.copiedBuffer(input), version);
            } catch (MqttError e) {
                byte[] last = new ReplyPackets(MqttVersion.MQTT_5, Long.MAX_VALUE, true).disconnect(e.code, e.detail);
                assertThat(decode(last, MqttVersion.MQTT_5).variableHeader())
                        .isInstanceOf(MqttReasonCodeAndPropertiesVariableHeader.class);
            }
            assertThat(decode(new byte[] {(byte) 0xC0, 0}, version)
                            .fixedHeader()
                            .messageType())
                    .isEqualTo(MqttMessageType.PINGREQ);
        }
    }

    private static MqttMessage decode(byte[] packet, MqttVersion version) {
        return MqttCodec.decode(Unpooled.wrappedBuffer(packet), version);
    }

    private static void read(ByteBuf arrived, MqttVersion version) {
        int size = MqttCodec.packetBytes(arrived);
        if (size == 0 || size > arrived.readableBytes()) {
            return;
        }
        ByteBuf bytes = arrived.readSlice(size);
        if (MqttCodec.isConnect(bytes)) {
            connect(bytes);
            return;
        }
        MqttMessage packet = MqttCodec.decode(bytes, version);
        if (packet instanceof MqttPublishMessage publish) {
            deliver(publish);
        } else if (packet instanceof MqttSubscribeMessage subscribe) {
            subscribe.payload().topicSubscriptions().forEach(asked -> MqttTopicNames.subscription(asked, 0, false));
        }
    }

    private static void connect(ByteBuf bytes) {
        ReplyPackets replies = new ReplyPackets(ConnectPacket.versionOfRefusal(bytes), Long.MAX_VALUE, true);
        try {
            assertThat(ConnectPacket.of(bytes).request().clientId()).isNotEmpty();
        } catch (MqttError e) {
            byte[] refusal = replies.refused(e.code, e.detail);
            assertThat(refusal != null || !replies.isV5()).isTrue();
        }
    }

    private static void deliver(MqttPublishMessage sent) {
        SentProperties properties = Place.PUBLISH.read(sent.variableHeader().properties());
        String name = new MqttTopicNames().resolve(sent.variableHeader().topicName(), properties);
        LiveMessage message =
                properties.toMessage(MqttTopicNames.toPublish(name), ByteBufUtil.getBytes(sent.payload()));
        for (MqttVersion version : List.of(MqttVersion.MQTT_3_1_1, MqttVersion.MQTT_5)) {
            for (int packetId : new int[] {1, 65_000}) { // the second one reuses the bytes of the first
                ClientDelivery delivery =
                        new ClientDelivery(message, Qos.AT_LEAST_ONCE, packetId, false, false, List.of());
                byte[] packet = Bytes.concat(
                        PublishPackets.of(delivery, version == MqttVersion.MQTT_5),
                        PublishPackets.sharedPayload(delivery));
                assertThat((Object) decode(packet, version)).isInstanceOfSatisfying(MqttPublishMessage.class, got -> {
                    assertThat(got.variableHeader().topicName()).isEqualTo(PacketText.encoded(name));
                    assertThat(got.variableHeader().packetId()).isEqualTo(packetId);
                    assertThat(ByteBufUtil.getBytes(got.payload()))
                            .isEqualTo(message.record().value());
                });
            }
        }
    }
}
