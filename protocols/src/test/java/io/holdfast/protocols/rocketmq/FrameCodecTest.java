package io.holdfast.protocols.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.protocols.DamagedInputs;
import io.holdfast.v1.Record;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.junit.jupiter.api.Test;

class FrameCodecTest {
    private static final String PROPERTIES = "TAGS\1a\2DELAY\0013\2";
    private static final int LZ4 = 0x101;
    private static final int ZSTD = 0x201;
    private static final int ZLIB = 0x301;

    private static Random seeded() {
        long seed = Seeds.first();
        return new Random(seed);
    }

    private static String text(Random random) {
        List<String> parts =
                List.of("a", "\"", "\\", "\n", " ", "订单", "😀", "holdfast-", "holdfast-header.", "rocketmq-flag");
        return random.ints(1 + random.nextInt(4), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }

    private static Map<String, String> texts(Random random) {
        Map<String, String> texts = new HashMap<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            texts.put(text(random), text(random));
        }
        return texts;
    }

    private static RocketMqFrame send(int code, int systemFlags, byte[] body) {
        return new RocketMqFrame(
                code,
                1,
                0,
                systemFlags != 0,
                "JAVA",
                1,
                "",
                ImmutableMap.of("f", "" + systemFlags, "i", PROPERTIES),
                ByteString.copyFrom(body));
    }

    private static byte[] batch(int messages) {
        ByteBuffer batch = ByteBuffer.allocate(messages * 27);
        for (int i = 0; i < messages; i++) {
            batch.putInt(27)
                    .putLong(0)
                    .putInt(i)
                    .putInt(1)
                    .put((byte) 'x')
                    .putShort((short) 4)
                    .put("k\1v\2".getBytes(UTF_8));
        }
        return batch.array();
    }

    private static RocketMqFrame compressed(int format, int bytes) throws IOException {
        if (format == ZSTD) {
            return send(SendRequest.SEND_SHORT, format, Zstd.compress(new byte[bytes]));
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out = format == LZ4 ? new LZ4FrameOutputStream(body) : new DeflaterOutputStream(body)) {
            out.write(new byte[bytes]);
        }
        return send(SendRequest.SEND_SHORT, format, body.toByteArray());
    }

    @Test
    void shouldReadTheFramesThatItWrites() {
        Random random = seeded();
        for (int round = 0; round < 500; round++) {
            RocketMqFrame frame = new RocketMqFrame(
                    random.nextInt(500),
                    random.nextInt(),
                    random.nextInt(4),
                    random.nextBoolean(),
                    "GO",
                    random.nextInt(500),
                    text(random),
                    texts(random),
                    ByteString.copyFromUtf8(text(random)));
            ByteBuf bytes = Unpooled.wrappedBuffer(FrameCodec.encode(frame).toByteArray());

            assertThat(FrameCodec.frameBytes(bytes)).isEqualTo(bytes.readableBytes());
            assertThat(FrameCodec.decode(bytes)).isEqualTo(frame);
        }
    }

    @Test
    void shouldKeepMessagesInRecords() {
        Random random = seeded();
        for (int round = 0; round < 500; round++) {
            Map<String, String> properties = texts(random);
            properties.putAll(Map.of("KEYS", text(random), "UNIQ_KEY", text(random), "CLUSTER", RocketMqNames.CLUSTER));
            RocketMqMessage message = new RocketMqMessage(
                    random.nextInt(3) - 1,
                    random.nextLong(),
                    random.nextInt(3),
                    properties,
                    ByteString.copyFromUtf8(text(random)));
            Record stored = RecordConversion.toApi(
                    RecordConversion.toLog(message.toRecord().build(), 0));

            assertThat(stored.getKey().toStringUtf8()).isEqualTo(properties.get("KEYS"));
            assertThat(RocketMqMessage.of(stored)).isEqualTo(message);
            assertThat(MessageCodec.properties(new String(MessageCodec.encode(properties), UTF_8)))
                    .isEqualTo(properties);
        }
    }

    @Test
    void shouldLeaveOutHeadersThatAClientWouldMisread() {
        Map<String, String> headers = Map.of("large", "x".repeat(40_000), "two", "a\2TAGS\1b", "small", "1");

        assertThat(MessageCodec.encode(headers))
                .asString(UTF_8)
                .isEqualTo("small\0011\2HOLDFAST_OMITTED_PROPERTIES\0012\2");
    }

    @Test
    void shouldDecompressOnlyUpToTheLimit() throws IOException {
        for (int format : List.of(LZ4, ZSTD, ZLIB)) {
            SendRequest largest = new SendRequest(compressed(format, SendRequest.BODY_BYTES_MAX));
            SendRequest larger = new SendRequest(compressed(format, SendRequest.BODY_BYTES_MAX + 1));

            assertThat(largest.messages().get(0).body().size()).isEqualTo(SendRequest.BODY_BYTES_MAX);
            assertThatThrownBy(larger::messages)
                    .isInstanceOf(RocketMqError.class)
                    .hasMessageContaining("more than 4194304");
        }
    }

    @Test
    void shouldSplitBatchesUpToTheLimit() {
        assertThat(new SendRequest(send(SendRequest.BATCH, 0, batch(3))).messages())
                .extracting(RocketMqMessage::flag)
                .containsExactly(0, 1, 2);
        for (int messages : List.of(0, SendRequest.BATCH_MESSAGES_MAX + 1)) {
            assertThatThrownBy(new SendRequest(send(SendRequest.BATCH, 0, batch(messages)))::messages)
                    .isInstanceOf(RocketMqError.class);
        }
    }

    @Test
    void shouldRefuseSizesBeforeTheFrameArrives() {
        for (int[] sizes : new int[][] {
            {-1, 0}, {FrameCodec.FRAME_BYTES_MAX, 0}, {3, 0}, {10, 7}, {1 << 20, FrameCodec.HEADER_BYTES_MAX + 1}
        }) {
            assertThatThrownBy(() -> FrameCodec.frameBytes(Unpooled.copyInt(sizes)))
                    .isInstanceOf(Refusal.class);
        }
    }

    @Test
    void shouldReadOrRefuseDamagedFrames() throws IOException {
        DamagedInputs.feed(
                Seeds.first(),
                FrameFuzzer::fuzzerTestOneInput,
                Stream.of(
                                send(SendRequest.BATCH, 0, batch(3)),
                                compressed(ZLIB, 99),
                                compressed(LZ4, 99),
                                compressed(ZSTD, 99))
                        .map(frame -> FrameCodec.encode(frame).toByteArray())
                        .toArray(byte[][]::new));
    }
}
