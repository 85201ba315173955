package io.holdfast.storage.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.ReadMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fixture is an object of format 1, which must stay readable. */
class ObjectFormatTest {
    private static final Path FIXTURES = Path.of("src/test/resources/tier");
    private static final String NAME = "format-1.object";

    /** As in the row of the object. */
    private static final ObjectRange INDEX = new ObjectRange(NAME, 380, 68, 638_816_094);

    /** Batches of two records at the offsets 10, 12 and 20. Each slice has at most two. */
    private static LogSlice read(long offset, long untilOffset, int bytesMax) {
        List<Long> firsts = offset < 14 ? List.of(10L, 12L) : List.of(20L);
        List<BatchEntry> entries = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.allocate(1000);
        for (long first : firsts) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
            LongStream.of(first, first + 1)
                    .forEach(one ->
                            builder.add(new LogRecord(one * 1000, null, ("record " + one).getBytes(UTF_8), List.of())));
            ByteBuffer batch = builder.build();
            RecordBatch.stamp(batch, first, 3);
            entries.add(new BatchEntry(
                    first, 2, 0, 0, batch.remaining(), new RecordBatch(batch).crc(), 0, 0, first + 500, 0));
            bytes.put(batch);
        }
        return new LogSlice(entries, bytes.flip(), firsts.get(firsts.size() - 1) + 2);
    }

    @Test
    void shouldWriteTheBytesOfTheFixture(@TempDir Path folder) throws IOException {
        ObjectFile object =
                ObjectFile.write(Files.createFile(folder.resolve(NAME)), NAME, ObjectFormatTest::read, 10, 22, 1 << 20);

        assertThat(object).isEqualTo(new ObjectFile(object.file(), 22, INDEX, 6, 22, 510, 520, 21_000));
        assertThat(object.file()).hasSameBinaryContentAs(FIXTURES.resolve(NAME));
    }

    @Test
    void shouldReadTheFixture() throws IOException {
        ObjectStore store = new FolderObjects(FIXTURES);
        ObjectIndex index = ObjectIndex.decode(NAME, INDEX.download(store));
        List<String> records = new ArrayList<>();
        for (ObjectIndex.Entry entry : index.pieces()) {
            ObjectPiece piece = new ObjectPiece(entry.range().download(store));
            for (LogSlice.Part part : piece.read(entry.firstOffset(), 22, 1 << 20, ReadMemory.FRESH)
                    .parts()) {
                RecordBatch batch = new RecordBatch(part.bytes());
                batch.forEachStored(
                        0,
                        (delta, record) -> records.add((batch.baseOffset() + delta) + " at "
                                + part.entry().appendMs() + ": " + new String(record.value(), UTF_8)));
            }
        }

        assertThat(index.pieces()).map(ObjectIndex.Entry::maxTimestampMs).containsExactly(13_000L, 21_000L);
        assertThat(records)
                .containsExactly(
                        "10 at 510: record 10",
                        "11 at 510: record 11",
                        "12 at 512: record 12",
                        "13 at 512: record 13",
                        "20 at 520: record 20",
                        "21 at 520: record 21");
    }

    @Test
    void shouldEndBeforeABatchThatCrossesTheLimit(@TempDir Path folder) throws IOException {
        ObjectFile object = ObjectFile.write(
                Files.createFile(folder.resolve(NAME)),
                NAME,
                (from, until, bytes) -> read(10, until, bytes),
                10,
                13,
                100);

        assertThat(object.untilOffset()).isEqualTo(12);
        assertThat(object.records()).isEqualTo(2);
    }
}
