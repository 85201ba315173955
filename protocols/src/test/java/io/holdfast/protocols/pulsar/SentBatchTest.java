package io.holdfast.protocols.pulsar;

import static io.holdfast.protocols.pulsar.SendFuzzer.decode;
import static io.holdfast.protocols.pulsar.SendFuzzer.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.node.message.RecordAttributes;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.Record;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import net.jpountz.lz4.LZ4Factory;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.KeyValue;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class SentBatchTest {
    private static final List<String> NAMES = List.of(
            "", "größe", "a:b", "JMSXGroupID", "holdfast-ttl-ms", "holdfast-pulsar-producer", "holdfast-header.x");

    @Test
    void shouldDeliverEachMessageAsItWasSent() {
        Random random = seeded();
        for (int i = 0; i < 300; i++) {
            ByteString sent = message(random);

            assertThat(PulsarMessages.frames(send(0), records(sent).get(0))).containsExactly(sent);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void shouldUnpackABatchAndRefuseADamagedOne(CompressionType type) throws IOException {
        Random random = seeded();
        for (int i = 0; i < 30; i++) {
            List<Record> records = Stream.generate(
                            () -> records(message(random)).get(0))
                    .limit(1 + random.nextInt(5))
                    .toList();
            SentBatch plain = SentBatch.of(decode(PulsarMessages.batchFrame(send(0), records)));
            ByteString sent = PulsarFrame.encode(
                    send(0),
                    new MessageMetadata().copyFrom(plain.metadata()).setCompression(type),
                    compress(type, ByteBufUtil.getBytes(plain.body())));

            assertThat(records(sent)).isEqualTo(records);
            for (int j = 0; j < 20; j++) {
                byte[] damaged = j % 4 == 0
                        ? sent.toByteArray()
                        : ByteBufUtil.getBytes(decode(sent).checkedPayload());
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                SendFuzzer.fuzzerTestOneInput(
                        j % 5 == 0 ? Arrays.copyOf(damaged, random.nextInt(damaged.length)) : damaged);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(value = CompressionType.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void shouldDecompressOnlyTheStatedSize(CompressionType type) throws IOException {
        ByteString body = compress(type, new byte[1_000]);
        for (int size : new int[] {-1, 0, 999, 1_001, Integer.MAX_VALUE}) {
            assertThatThrownBy(() -> records(PulsarFrame.encode(
                            send(0), metadata().setCompression(type).setUncompressedSize(size), body)))
                    .isInstanceOf(PulsarError.class);
        }
        assertThat(records(PulsarFrame.encode(send(0), metadata().setCompression(type), compress(type, new byte[0]))))
                .extracting(Record::getValue)
                .containsExactly(ByteString.EMPTY);
    }

    @Test
    void shouldNumberNoMessageBelowItsCommand() {
        List<Record> records = Stream.of(1, 3, 8)
                .map(id -> records(empty(metadata().setSequenceId(id))).get(0))
                .toList();

        assertThat(SentBatch.of(decode(PulsarMessages.batchFrame(send(3), records)))
                        .unpack(0)
                        .numbers())
                .containsExactly(3L, 3L, 8L);
    }

    @Test
    void shouldScheduleOnlyAMessageThatIsNotDue() {
        SentBatch batch = SentBatch.of(decode(empty(metadata().setDeliverAtTime(5_000))));

        assertThat(batch.unpack(4_999).records().get(0).getDeliverAt().getSeconds())
                .isEqualTo(5);
        assertThat(batch.unpack(5_000).records().get(0).hasDeliverAt()).isFalse();
    }

    @Test
    void shouldDeliverTheRecordOfAnotherProtocol() {
        Record record = Record.newBuilder()
                .setKey(ByteString.fromHex("ff00"))
                .setEventTime(Headers.timestamp(7))
                .addHeaders(RecordAttributes.header("color", "red"))
                .build();

        MessageMetadata delivered = SentBatch.of(
                        decode(PulsarMessages.frames(send(0), record).get(0)))
                .metadata();

        assertThat(delivered.getPartitionKey()).isEqualTo("/wA=");
        assertThat(delivered.isPartitionKeyB64Encoded()).isTrue();
        assertThat(delivered.isNullValue()).isTrue();
        assertThat(delivered.getPublishTime()).isEqualTo(7);
        assertThat(delivered.getPropertiesList()).extracting(KeyValue::getValue).containsExactly("red");
    }

    @Test
    void shouldNameWhatItRefuses() {
        MessageMetadata encrypted = metadata();
        encrypted.addEncryptionKey().setKey("k").setValue(new byte[1]);
        byte[] damaged = empty(metadata()).toByteArray();
        damaged[damaged.length - 1]++;

        Map.of(
                        "chunks",
                        empty(metadata().setNumChunksFromMsg(2)),
                        "transactions",
                        empty(metadata().setTxnidMostBits(1)),
                        "encryption",
                        empty(encrypted),
                        "in one batch",
                        empty(metadata().setNumMessagesInBatch(Integer.MAX_VALUE)),
                        "checksum",
                        ByteString.copyFrom(damaged))
                .forEach((reason, frame) ->
                        assertThatThrownBy(() -> records(frame)).hasMessageContaining(reason));
    }

    private static Random seeded() {
        long seed = Seeds.first();
        return new Random(seed);
    }

    private static List<Record> records(ByteString frame) {
        return SentBatch.of(decode(frame)).unpack(0).records();
    }

    private static MessageMetadata metadata() {
        return new MessageMetadata().setProducerName("shop:1").setSequenceId(0).setPublishTime(1_000);
    }

    private static ByteString empty(MessageMetadata metadata) {
        return PulsarFrame.encode(send(0), metadata, ByteString.EMPTY);
    }

    private static ByteString message(Random random) {
        MessageMetadata metadata = metadata().setSequenceId(random.nextLong()).setSchemaVersion(Longs.toByteArray(3));
        NAMES.stream()
                .filter(name -> random.nextBoolean())
                .forEach(name -> metadata.addProperty().setKey(name).setValue(name + name));
        if (random.nextBoolean()) {
            metadata.setPartitionKey(NAMES.get(random.nextInt(NAMES.size())));
        } else if (random.nextBoolean()) {
            metadata.setPartitionKey(Base64.getEncoder().encodeToString(bytes(random)))
                    .setPartitionKeyB64Encoded(true);
        }
        if (random.nextBoolean()) {
            metadata.setOrderingKey(bytes(random));
        }
        if (random.nextBoolean()) {
            metadata.setEventTime(random.nextLong());
        }
        byte[] value = bytes(random);
        if (value.length == 0 && random.nextBoolean()) {
            metadata.setNullValue(true);
        }
        return PulsarFrame.encode(send(0), metadata.setUncompressedSize(value.length), ByteString.copyFrom(value));
    }

    private static byte[] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(10))];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ByteString compress(CompressionType type, byte[] plain) throws IOException {
        return ByteString.copyFrom(
                switch (type) {
                    case NONE -> plain;
                    case LZ4 -> LZ4Factory.safeInstance().fastCompressor().compress(plain);
                    case ZSTD -> Zstd.compress(plain);
                    case SNAPPY -> Snappy.compress(plain);
                    case ZLIB -> {
                        Deflater deflater = new Deflater();
                        deflater.setInput(plain);
                        byte[] room = new byte[plain.length + 100];
                        int size = deflater.deflate(room, 0, room.length, Deflater.SYNC_FLUSH);
                        deflater.end();
                        yield Arrays.copyOf(room, size);
                    }
                });
    }
}
