package io.holdfast.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdOutputStream;
import io.holdfast.build.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Batches whose checksum is right and whose content lies: they cost no more memory than they may. */
class HostileBatchTest {
    private static final int PLAIN_MAX = 1 << 20;

    @ParameterizedTest
    @EnumSource(value = Compression.class, mode = Mode.EXCLUDE, names = "NONE")
    void shouldTakeRecordsUpToTheBoundAndNotAByteMore(Compression compression) throws Exception {
        for (int valueBytes :
                new int[] {300_000, 2_000_000, 20_000_000}) { // within the memory that is kept, and beyond
            RecordBatch batch = batchOf(compression, new byte[valueBytes]);
            int plain = plainBytes(new byte[valueBytes]);

            assertThat(batch.sizeInBytes()).isLessThan(valueBytes / 10);
            assertThat(batch.verifyRecords(plain)).isEqualTo(valueBytes);
            assertThat(batch.records(plain).get(0).value()).hasSize(valueBytes);
            assertThatThrownBy(() -> batch.verifyRecords(plain - 1)).isInstanceOf(BatchTooLargeException.class);
            assertThatThrownBy(() -> batch.records(plain - 1)).isInstanceOf(BatchTooLargeException.class);
        }
    }

    private static RecordBatch batchOf(Compression compression, byte[] value) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression);
        builder.add(new LogRecord(0, null, value, List.of()));
        return new RecordBatch(builder.build());
    }

    private static int plainBytes(byte[] value) {
        return batchOf(Compression.NONE, value).sizeInBytes() - RecordBatch.HEADER_BYTES;
    }

    @Test
    void shouldFindTheMarkOfAPreparedRecordInAnOrdinaryBatch() throws InvalidBatchException {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.GZIP);
        builder.add(new LogRecord(0, null, null, List.of(new RecordHeader("holdfast-prepared-to", null))));
        builder.add(new LogRecord(0, null, null, List.of(new RecordHeader(HeaderNames.PREPARED_BY, null))));
        RecordBatch batch = new RecordBatch(builder.build());

        assertThat(batch.verifyRecords(PLAIN_MAX, true)).isPositive();
        assertThatThrownBy(() -> batch.verifyRecords(PLAIN_MAX, false)).hasMessageContaining("record 1 has the header");
        assertThatThrownBy(() -> BatchSplit.of(batch, 1, PLAIN_MAX, false))
                .hasMessageContaining("record 1 has the header");
    }

    @Test
    void shouldNotMakeMillionsOfHeadersOfAFewKilobytes() throws Exception {
        int headers = 10_000_000;
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.write(new byte[] {0, 0, 0, 1, 1}); // attributes, time, offset, no key, no value
        varint(fields, headers);
        byte[] empty = new byte[2 * headers]; // a name of no bytes, and a value of none
        byte[] body = record(fields.toByteArray(), empty);
        RecordBatch batch = batch(Compression.GZIP, compress(Compression.GZIP, body), 1);
        batch.verifyComplete();

        assertThat(batch.sizeInBytes()).isLessThan(60_000);
        assertThatThrownBy(() -> batch.records(64 << 20))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("headers");
    }

    @Test
    void shouldCountTheHeadersOfAllRecordsTogether() throws Exception {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD);
        List<RecordHeader> headers = new ArrayList<>();
        for (int i = 0; i < RecordBatch.HEADERS_MAX / 4; i++) {
            headers.add(new RecordHeader("", null));
        }
        for (int i = 0; i < 4; i++) {
            builder.add(new LogRecord(0, null, null, headers));
        }
        RecordBatchBuilder more = new RecordBatchBuilder(Compression.ZSTD);
        for (int i = 0; i < 5; i++) {
            more.add(new LogRecord(0, null, null, headers));
        }

        assertThat(new RecordBatch(builder.build()).records(PLAIN_MAX)).hasSize(4);
        RecordBatch tooMany = new RecordBatch(more.build());
        assertThatThrownBy(() -> tooMany.verifyRecords(PLAIN_MAX)).isInstanceOf(InvalidBatchException.class);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void shouldNotBelieveARecordCount(Compression compression) throws Exception {
        byte[] one = record(new byte[] {0, 0, 0, 1, 1, 0});
        byte[] body = compression == Compression.NONE ? one : compress(compression, one);
        for (int count : new int[] {2, 1000, Integer.MAX_VALUE - 1, Integer.MAX_VALUE}) {
            RecordBatch batch = batch(compression, body, count);

            assertThatThrownBy(() -> {
                        batch.verifyComplete();
                        batch.verifyRecords(PLAIN_MAX);
                    })
                    .as("%s records", count)
                    .isInstanceOf(InvalidBatchException.class);
            assertThatThrownBy(() -> batch.records(PLAIN_MAX)).isInstanceOf(InvalidBatchException.class);
        }
        RecordBatch fewer = batch(compression, body(compression, one, one), 1);
        assertThatThrownBy(() -> fewer.verifyRecords(PLAIN_MAX)).hasMessageContaining("left after 1 records");
    }

    @Test
    void shouldNotBelieveLengthsWithinARecord() throws Exception {
        byte[] huge = varint(Integer.MAX_VALUE);
        byte[] negative = varint(-2);
        byte[] nine = {'k'};
        byte[][] bad = {
            concat(new byte[] {0, 0, 0}, huge, new byte[] {1, 0}), // key
            concat(new byte[] {0, 0, 0}, negative, new byte[] {1, 0}),
            concat(new byte[] {0, 0, 0, 1}, huge, new byte[] {0}), // value
            concat(new byte[] {0, 0, 0, 1}, negative, new byte[] {0}),
            concat(new byte[] {0, 0, 0, 1, 1}, huge), // headers
            concat(new byte[] {0, 0, 0, 1, 1}, varint(-1)),
            concat(new byte[] {0, 0, 0, 1, 1, 2}, huge, nine, new byte[] {1}), // a header's name
            {0, 0, 0, 1, 1, 2, 1, 1}, // a header without a name
            {0, 0, 0, 1, 1, 4, 2, 'a', 1}, // one header less than it says
            {0, 0, 0, 1, 1, 0, 0}, // a byte too much
            {0, 0, 2, 1, 1, 0}, // an offset that is not its own
            {0, 0, (byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0, 1, 1, 0}, // a number without end
            {},
        };
        byte[] good = {0, 0, 0, 1, 1, 0};
        assertThat(batch(Compression.NONE, record(good), 1).verifyRecords(PLAIN_MAX))
                .isZero();
        for (byte[] fields : bad) {
            RecordBatch batch = batch(Compression.NONE, record(fields), 1);

            assertThatThrownBy(() -> batch.verifyRecords(PLAIN_MAX))
                    .as(Arrays.toString(fields))
                    .isInstanceOf(InvalidBatchException.class);
        }
    }

    @Test
    void shouldNotLetAFieldReachIntoTheNextRecord() throws Exception {
        byte[] first = {12, 0, 0, 0, 1, 12, 0}; // says 6 bytes, and a value of 6
        byte[] second = {12, 0, 0, 2, 1, 1, 0};

        RecordBatch batch = batch(Compression.NONE, concat(first, second), 2);

        assertThatThrownBy(() -> batch.records(PLAIN_MAX)).isInstanceOf(InvalidBatchException.class);
    }

    /** Each costs the JDK's stream a level of recursion, and LZ4's several megabytes. */
    @ParameterizedTest
    @EnumSource(
            value = Compression.class,
            mode = Mode.EXCLUDE,
            names = {"NONE", "SNAPPY"})
    void shouldReadManyTinyFrames(Compression compression) throws Exception {
        byte[] record = record(new byte[] {0, 0, 0, 1, 1, 0});
        byte[] empty = compress(compression, new byte[0]);
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = 0; i < 100_000; i++) {
            frames.write(empty);
        }
        frames.write(compress(compression, record));

        assertThat(batch(compression, frames.toByteArray(), 1).records(PLAIN_MAX))
                .hasSize(1);
    }

    @Test
    void shouldNotAllocateWhatACompressedHeaderClaims() throws Exception {
        byte[] snappy = compress(Compression.SNAPPY, record(new byte[] {0, 0, 0, 1, 1, 0}));
        byte[] manyBytes = snappy.clone(); // the plain length of the first block, after its own length
        byte[] claim = {(byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 0x07};
        System.arraycopy(claim, 0, manyBytes, 20, claim.length);
        byte[] longBlock = snappy.clone();
        ByteBuffer.wrap(longBlock).putInt(16, Integer.MAX_VALUE);
        byte[] negativeBlock = snappy.clone();
        ByteBuffer.wrap(negativeBlock).putInt(16, -5);
        for (byte[] bytes : List.of(manyBytes, longBlock, negativeBlock)) {
            assertThatThrownBy(() -> batch(Compression.SNAPPY, bytes, 1).records(PLAIN_MAX))
                    .isInstanceOf(InvalidBatchException.class);
        }
        byte[] lz4 = compress(Compression.LZ4, record(new byte[] {0, 0, 0, 1, 1, 0}));
        ByteBuffer.wrap(lz4).order(ByteOrder.LITTLE_ENDIAN).putInt(7, Integer.MAX_VALUE);
        assertThatThrownBy(() -> batch(Compression.LZ4, lz4, 1).records(PLAIN_MAX))
                .isInstanceOf(InvalidBatchException.class);
    }

    @Test
    void shouldReadAFrameWithTheLargestWindow() throws Exception {
        byte[] body = record(new byte[] {0, 0, 0, 1, 1, 0});
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZstdOutputStream zstd = new ZstdOutputStream(out, 22)) {
            zstd.setLong(27);
            zstd.write(body);
        }

        assertThat(batch(Compression.ZSTD, out.toByteArray(), 1).records(PLAIN_MAX))
                .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(value = Compression.class, mode = Mode.EXCLUDE, names = "NONE")
    void shouldSayOfDamagedBytesNothingButThatTheyAreInvalid(Compression compression) throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        List<LogRecord> records = RecordBatchTest.randomRecords(random, 100);
        RecordBatchBuilder builder = new RecordBatchBuilder(compression);
        records.forEach(builder::add);
        byte[] good = builder.build().array();
        for (int round = 0; round < 5_000; round++) {
            byte[] bad = good.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                bad[RecordBatch.HEADER_BYTES + random.nextInt(bad.length - RecordBatch.HEADER_BYTES)] =
                        (byte) random.nextInt(256);
            }
            int length = random.nextInt(4) == 0
                    ? RecordBatch.HEADER_BYTES + random.nextInt(bad.length - RecordBatch.HEADER_BYTES)
                    : bad.length;
            RecordBatch batch = new RecordBatch(ByteBuffer.wrap(bad, 0, length));
            try {
                batch.records(PLAIN_MAX);
            } catch (InvalidBatchException expected) {
                assertThat(expected).as("seed %s", seed).hasMessageMatching("(?s).+");
            }
        }
    }

    @Test
    void shouldShowOneRecordForABatchThatCannotBeDecoded() throws Exception {
        RecordBatch batch = batch(Compression.ZSTD, new byte[] {1, 2, 3}, 50);
        batch.verifyComplete();
        List<Integer> deltas = new ArrayList<>();
        List<LogRecord> shown = new ArrayList<>();

        batch.forEachStored(7, (delta, record) -> {
            deltas.add(delta);
            shown.add(record);
        });

        assertThat(deltas).containsExactly(7);
        assertThat(shown.get(0).value()).isNull();
        assertThat(shown.get(0).headers())
                .singleElement()
                .satisfies(header -> assertThat(header.name()).isEqualTo(HeaderNames.UNDECODABLE));
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void shouldNeverBeLargerThanUncompressed(Compression compression) throws Exception {
        byte[] noise = new byte[100_000];
        new Random(5).nextBytes(noise);

        RecordBatch batch = batchOf(compression, noise);

        batch.verifyComplete();
        assertThat(batch.sizeInBytes()).isEqualTo(plainBytes(noise) + RecordBatch.HEADER_BYTES);
        assertThat(batch.records(PLAIN_MAX).get(0).value()).isEqualTo(noise);
    }

    @Test
    void shouldCountBytesOfKeyValueAndHeaders() {
        String name = "aé€\uD83D\uDE00\uD83D";
        LogRecord record = new LogRecord(
                0, new byte[3], new byte[5], List.of(new RecordHeader(name, new byte[7]), new RecordHeader("b", null)));

        assertThat(record.sizeInBytes()).isEqualTo(3 + 5 + name.getBytes(UTF_8).length + 7 + 1);
    }

    // ---- batches by hand

    private static RecordBatch batch(Compression compression, byte[] body, int count) {
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + body.length);
        batch.put(RecordBatch.HEADER_BYTES, body);
        batch.putInt(RecordBatch.LENGTH_AT, batch.capacity() - RecordBatch.LENGTH_OVERHEAD);
        batch.put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC);
        batch.putShort(RecordBatch.ATTRIBUTES_AT, (short) compression.code());
        batch.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, count - 1);
        batch.putLong(RecordBatch.PRODUCER_ID_AT, RecordBatch.NO_PRODUCER);
        batch.putInt(RecordBatch.RECORD_COUNT_AT, count);
        batch.putInt(RecordBatch.CRC_AT, RecordBatch.computeCrc(batch));
        return new RecordBatch(batch);
    }

    private static byte[] body(Compression compression, byte[]... records) throws IOException {
        byte[] all = concat(records);
        return compression == Compression.NONE ? all : compress(compression, all);
    }

    /** As the libraries do, without {@link RecordBatchBuilder}'s second thoughts. */
    private static byte[] compress(Compression compression, byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = switch (compression) {
            case NONE -> bytes;
            case GZIP -> new GZIPOutputStream(bytes);
            case SNAPPY -> new org.xerial.snappy.SnappyOutputStream(bytes);
            case LZ4 -> new LZ4FrameOutputStream(bytes, LZ4FrameOutputStream.BLOCKSIZE.SIZE_4MB);
            case ZSTD -> new ZstdOutputStream(bytes);
        }) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    private static byte[] record(byte[]... fields) {
        byte[] all = concat(fields);
        return concat(varint(all.length), all);
    }

    private static byte[] varint(int value) {
        return written(out -> varint(out, value));
    }

    private static void varint(ByteArrayOutputStream out, int value) {
        int zigzag = (value << 1) ^ (value >> 31);
        while ((zigzag & ~0x7F) != 0) {
            out.write(zigzag & 0x7F | 0x80);
            zigzag >>>= 7;
        }
        out.write(zigzag);
    }

    private static byte[] concat(byte[]... parts) {
        return written(out -> {
            for (byte[] part : parts) {
                out.writeBytes(part);
            }
        });
    }

    private static byte[] written(Consumer<ByteArrayOutputStream> writer) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.accept(out);
        return out.toByteArray();
    }
}
