package io.holdfast.protocols.mqtt.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodes;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MqttCodecTest {
    private static final long SEED = Seeds.first();
    private static final int ROUNDS = Seeds.count(3_000);
    private static final List<String> PACKETS = List.of(
            "102400044d51545405ee003c05110000000a00016305180000000100017700016d0001750000",
            "100d00044d5154540402003c000163",
            "32200003612f62000716010102000000090800017209000163260001" + "6b000176" + "6869",
            "30070003612f626869",
            "82130001020b05000b2473686172652f672f2b2f01",
            "400400018000",
            "e0070005110000000a");

    private final Random random = new Random(SEED);

    @Test
    void shouldAnswerDamagedPacketsWithAReasonCode() {
        for (int round = 0; round < ROUNDS; round++) {
            byte[] whole = HexFormat.of().parseHex(PACKETS.get(round % PACKETS.size()));
            byte[] input = random.nextInt(4) > 0 ? whole : Arrays.copyOf(whole, 2 + random.nextInt(whole.length));
            input[1] = (byte) (input.length - 2);
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                input[random.nextInt(input.length)] = (byte) random.nextInt(random.nextBoolean() ? 256 : 4);
            }
            CodecFuzzer.fuzzerTestOneInput(input);
        }
    }

    /** Earlier versions of Netty miss a short property at the end of long ones. */
    @Test
    void shouldReadTheLastOfLongProperties() {
        String packet = "30d501000161cf0126" + "00016b" + "00c7" + "76".repeat(199) + "0101" + "78";

        MqttPublishMessage read = (MqttPublishMessage)
                MqttCodec.decode(Unpooled.wrappedBuffer(HexFormat.of().parseHex(packet)), MqttVersion.MQTT_5);

        assertThat(ByteBufUtil.hexDump(read.payload())).isEqualTo("78");
    }

    @Test
    void shouldHaveACodeOfItsPacketForEachRefusal() {
        ReplyPackets replies = new ReplyPackets(MqttVersion.MQTT_5, Long.MAX_VALUE, true);
        for (ErrorReason reason : ErrorReason.values()) {
            Refusal why = Refusal.of(reason, "why");
            assertThat(MqttReasonCodes.Disconnect.valueOf((byte) ReasonCode.ofDisconnect(why).value))
                    .isNotNull();
            assertThat(replies.refused(ReasonCode.ofConnect(why), "why")).isNotNull();
            ReasonCode answer = ReasonCode.ofAnswer(why);
            if (answer != null) {
                assertThat(MqttReasonCodes.PubAck.valueOf((byte) answer.value)).isNotNull();
                assertThat(MqttReasonCodes.SubAck.valueOf((byte) answer.value)).isNotNull();
            }
            assertThat(ReasonCode.ofAnswer(why.withUnknownOutcome())).isNull();
        }
    }
}
