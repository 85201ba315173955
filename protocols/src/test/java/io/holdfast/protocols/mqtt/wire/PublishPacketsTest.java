package io.holdfast.protocols.mqtt.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublishPacketsTest {
    /** The length of the packet takes two, three and four bytes. */
    @ParameterizedTest
    @ValueSource(ints = {2_048, 16_377, 16_378, 2_097_146})
    void shouldNotCopyALargePayload(int size) {
        byte[] payload = new byte[size];
        new Random(size).nextBytes(payload);
        LiveMessage message = new LiveMessage(Subject.parse("a"), null, new LogRecord(0, null, payload, List.of()));
        ClientDelivery delivery = new ClientDelivery(message, Qos.AT_LEAST_ONCE, 7, false, false, List.of());

        byte[] packet = Bytes.concat(PublishPackets.of(delivery, true), payload);

        assertThat(PublishPackets.sharedPayload(delivery) == payload).isTrue();
        assertThat(MqttCodec.packetBytes(Unpooled.wrappedBuffer(packet))).isEqualTo(packet.length);
        MqttPublishMessage got =
                (MqttPublishMessage) MqttCodec.decode(Unpooled.wrappedBuffer(packet), MqttVersion.MQTT_5);
        assertThat(got.variableHeader().packetId()).isEqualTo(7);
        assertThat(ByteBufUtil.getBytes(got.payload())).isEqualTo(payload);
    }
}
