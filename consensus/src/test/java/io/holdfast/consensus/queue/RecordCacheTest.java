package io.holdfast.consensus.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Records that queue groups look at, from a log that a test makes. */
class RecordCacheTest {
    private static final int VALUE_BYTES = 900 << 10;

    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<BatchEntry> entries = new ArrayList<>();
    private final List<Long> reads = new ArrayList<>();
    private long end;
    private final MemoryShare share = MemoryShare.of(8 << 20);
    private final RecordCache cache = new RecordCache(share);
    private final RecordCache.View records = new RecordCache.View(cache, this::read, offset -> false);

    private void append(ByteBuffer batch) {
        int count = new RecordBatch(batch).offsetCount();
        RecordBatch.stamp(batch, end, 1);
        batches.add(batch);
        entries.add(new BatchEntry(end, count, 0, 0, batch.remaining(), 0, 0, 1, 77, 0));
        end += count;
    }

    private LogSlice read(long offset, long until, int bytesMax) {
        reads.add(offset);
        List<BatchEntry> found = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.allocate(bytesMax + (1 << 20));
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).nextOffset() > offset && bytes.position() < bytesMax) {
                found.add(entries.get(i));
                bytes.put(batches.get(i).duplicate());
            }
        }
        return new LogSlice(
                found,
                bytes.flip(),
                found.isEmpty() ? end : found.get(found.size() - 1).nextOffset());
    }

    private static ByteBuffer batch(byte[] value, int count) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD);
        for (int i = 0; i < count; i++) {
            builder.add(new LogRecord(5, null, value, List.of()));
        }
        return builder.build();
    }

    /** A view knows its partition, whose whole state would stay after a deletion. */
    @Test
    void shouldNotKeepTheViewOfACachedBatch() throws Exception {
        append(batch(new byte[1], 1));

        WeakReference<?> unused = readInNewView();

        RaftTrio.await(() -> {
            System.gc();
            return unused.get() == null;
        });
        assertThat(share.used()).isPositive();
    }

    private WeakReference<?> readInNewView() {
        RecordCache.View view = new RecordCache.View(cache, this::read, offset -> false);
        assertThat(view.at(0)).isNotNull();
        return new WeakReference<>(view);
    }

    @Test
    void shouldLetRequestsHoldOnlyAFewLargeRecords() {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        for (int i = 0; i < 4; i++) {
            assertThat(records.tryHold(10 << 20, answered)).isTrue();
        }
        assertThat(records.tryHold(10 << 20, answered)).isFalse();
        assertThat(records.tryHold(4 << 20, answered)).isTrue();

        answered.cancel(false);

        assertThat(records.tryHold(10 << 20, answered)).isTrue();
    }

    /** A read of 256 KiB has a thousand of them: decoded all at once they would push each other out again. */
    @Test
    void shouldReadWellCompressedRecordsOnceEach() {
        int count = 200;
        for (int i = 0; i < count; i++) {
            append(batch(new byte[VALUE_BYTES], 1));
        }

        for (long offset = 0; offset < count; offset++) {
            RecordCache.Found found = records.at(offset);
            assertThat(found).isNotNull();
            assertThat(found.record().value()).hasSize(VALUE_BYTES);
        }

        assertThat(reads).as("each finds two records").hasSizeLessThanOrEqualTo(count / 2);
    }

    @Test
    void shouldForgetOnlyTheBatchesBeforeAnOffset() {
        for (int i = 0; i < 3; i++) {
            append(batch(new byte[10], 2));
        }
        records.at(0);
        records.at(5);

        records.forgetBefore(3);

        assertThat(records.at(2)).isNotNull();
        assertThat(reads).containsExactly(0L);
        assertThat(records.at(1)).isNotNull();
        assertThat(reads).containsExactly(0L, 1L);
    }

    @Test
    void shouldShowABatchThatCannotBeDecodedAsOneRecord() {
        append(batch("before".getBytes(UTF_8), 3));
        ByteBuffer broken = batch(new byte[1000], 1000);
        for (int at = RecordBatch.HEADER_BYTES; at < broken.limit(); at++) {
            broken.put(at, (byte) 7);
        }
        append(broken);
        append(batch("after".getBytes(UTF_8), 1));

        RecordCache.Found stand = records.at(3);

        assertThat(stand).isNotNull();
        assertThat(stand.record().value()).isNull();
        assertThat(stand.record().headers().get(0).name()).isEqualTo(HeaderNames.UNDECODABLE);
        assertThat(records.at(4)).as("as if it were gone").isNull();
        assertThat(records.at(1002)).isNull();
        assertThat(records.at(1003)).isNotNull();
    }
}
