package io.holdfast.node.gateway.kafka.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.ForeignCluster.Fetched;
import io.holdfast.node.gateway.ForeignCluster.Place;
import io.holdfast.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class CommittedBatchesTest {
    private static final Compression GZIP = Compression.gzip().build();
    private static final Compression ZSTD = Compression.zstd().build();

    @Test
    void shouldKeepTheBytesOfACompressedBatch() {
        MemoryRecords batch = batch(2, GZIP, 5, 200, 1_000);

        Fetched fetched = read(5, data(batch));

        assertThat(fetched.batches()).containsOnlyKeys(5L).containsValue(batch.buffer());
        assertThat(fetched.next()).isEqualTo(205);
    }

    @Test
    void shouldStopAtItsLimitHoweverLargeTheRecordsBecome() {
        byte[] value = new byte[512 << 10];
        new Random(1).nextBytes(value); // they shrink only together
        SimpleRecord[] records = new SimpleRecord[40];
        Arrays.fill(records, new SimpleRecord(1, value));
        FetchResponseData.PartitionData data = data(MemoryRecords.withRecords(ZSTD, records));
        List<Long> offsets = new ArrayList<>();

        for (long from = 0; from < 40; ) {
            Fetched part = read(from, data);
            assertThat(part.batches().values().stream()
                            .mapToLong(ByteBuffer::remaining)
                            .sum())
                    .isBetween(1L, CommittedBatches.BYTES_MAX + (2L << 20));
            offsets.addAll(offsets(part));
            from = part.next();
        }

        assertThat(offsets).isEqualTo(LongStream.range(0, 40).boxed().toList());
    }

    @Test
    void shouldSplitABatchThatNodesWouldNotDecode() throws Exception {
        Fetched fetched = read(0, data(batch(2, ZSTD, 0, 40, 1 << 20)));

        assertThat(offsets(fetched)).hasSize(40);
        for (ByteBuffer batch : fetched.batches().values()) {
            assertThat(new RecordBatch(batch).compression()).isEqualTo(io.holdfast.record.Compression.ZSTD);
        }
    }

    @Test
    void shouldRefuseARecordThatIsTooLargeToDecompress() {
        FetchResponseData.PartitionData data =
                data(batch(2, ZSTD, 0, 1, 10), batch(2, ZSTD, 1, 1, RecordBatch.PLAIN_BYTES_MAX + 1));

        assertThat(read(0, data).next()).isEqualTo(1);
        assertThat(read(1, data).problem()).contains("offset 1");
    }

    @Test
    void shouldRefuseADamagedBatch() {
        MemoryRecords batch = batch(2, GZIP, 0, 1, 100);
        batch.buffer().put(batch.sizeInBytes() - 1, (byte) 99);

        assertThat(read(0, data(batch)).problem()).contains("corrupt");
    }

    @Test
    void shouldEncodeOlderFormatsAgainFromTheWantedOffsetOn() throws Exception {
        Fetched fetched = read(2, data(batch(1, GZIP, 0, 4, 1_000)));

        assertThat(offsets(fetched)).containsExactly(2L, 3L);
        assertThat(new RecordBatch(fetched.batches().get(2L)).compression())
                .isEqualTo(io.holdfast.record.Compression.GZIP);
    }

    @Test
    void shouldUseTheTimestampOfTheBroker() throws Exception {
        MemoryRecords batch = batch(2, GZIP, 0, 2, 1_000);
        batch.batches().forEach(one -> one.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, 777));

        RecordBatch stored = new RecordBatch(read(0, data(batch)).batches().get(0L));

        stored.verify();
        assertThat(stored.records(1 << 20)).extracting("timestampMs").containsExactly(777L, 777L);
    }

    @Test
    void shouldLeaveOutMarkersAndAbortedRecords() throws Exception {
        FetchResponseData.PartitionData data = data(
                        transactional(0, 7),
                        transactional(1, 8),
                        marker(2, 7, ControlRecordType.ABORT),
                        transactional(3, 7),
                        marker(4, 7, ControlRecordType.COMMIT),
                        marker(5, 8, ControlRecordType.COMMIT))
                .setAbortedTransactions(List.of(new FetchResponseData.AbortedTransaction()
                        .setProducerId(7)
                        .setFirstOffset(0)));

        Fetched fetched = read(0, data);

        assertThat(offsets(fetched)).containsExactly(1L, 3L);
        assertThat(fetched.next()).isEqualTo(6);
        new RecordBatch(fetched.batches().get(1L)).verify();
    }

    private static Fetched read(long from, FetchResponseData.PartitionData data) {
        return new CommittedBatches(new Place("t", 0), from, io.holdfast.record.Compression.NONE).of(data);
    }

    private static List<Long> offsets(Fetched fetched) {
        List<Long> offsets = new ArrayList<>();
        fetched.batches()
                .forEach((first, batch) ->
                        new RecordBatch(batch).forEachStored(0, (delta, record) -> offsets.add(first + delta)));
        return offsets;
    }

    private static MemoryRecords batch(int magic, Compression compression, long offset, int records, int valueBytes) {
        MemoryRecordsBuilder batch = MemoryRecords.builder(
                ByteBuffer.allocate(1_000), (byte) magic, compression, TimestampType.CREATE_TIME, offset);
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < records; i++) {
            batch.append(new SimpleRecord(1, value));
        }
        return batch.build();
    }

    private static MemoryRecords transactional(long offset, long producer) {
        return MemoryRecords.withTransactionalRecords(
                offset, GZIP, producer, (short) 0, 0, 0, new SimpleRecord(1, new byte[100]));
    }

    private static MemoryRecords marker(long offset, long producer, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 1, 0, producer, (short) 0, new EndTransactionMarker(type, 0));
    }

    private static FetchResponseData.PartitionData data(MemoryRecords... batches) {
        ByteBuffer all = ByteBuffer.allocate(2 << 20);
        List.of(batches).forEach(batch -> all.put(batch.buffer()));
        return new FetchResponseData.PartitionData().setRecords(MemoryRecords.readableRecords(all.flip()));
    }
}
