package io.holdfast.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.RestoredBatch;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class BatchQueueTest {
    public static RestoredBatch batch(long appendMs, List<Long> offsets) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        offsets.forEach(
                offset -> batch.add((int) (offset - offsets.get(0)), new LogRecord(offset, null, null, List.of())));
        return new RestoredBatch(offsets.get(0), appendMs, batch.build());
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldStoreEachRecordOnceFromTwoMirrorsWithOtherBatches(long seed) {
        Random random = new Random(seed);
        List<Long> source = Stream.iterate(
                        5L, offset -> offset + (random.nextInt(20) == 0 ? 70_000 : 1 + random.nextInt(2)))
                .limit(1_000)
                .toList();
        long sourceEnd = source.get(999) + 3;
        List<BatchQueue> mirrors = List.of(new BatchQueue(0), new BatchQueue(0));
        List<Long> stored = new ArrayList<>();
        for (long end = 0; end < sourceEnd; ) {
            BatchQueue queue = mirrors.get(random.nextInt(2));
            List<Long> read = source.stream()
                    .filter(offset -> offset >= queue.read())
                    .limit(1 + random.nextInt(30))
                    .toList();
            queue.add(
                    Lists.partition(read, 1 + random.nextInt(9)).stream()
                            .map(some -> batch(0, some))
                            .toList(),
                    read.isEmpty() ? sourceEnd : read.get(read.size() - 1) + 1);
            MirrorAdmin.Part part = queue.next(random.nextInt(1_000), 0, 0);
            if (part.from() == end) {
                for (RestoredBatch one : part.batches()) {
                    assertThat(one.firstOffset()).isBetween(end, end + 65_535);
                    new RecordBatch(one.bytes()).forEachStored(0, (delta, record) -> {
                        assertThat(record.timestampMs()).isEqualTo(one.firstOffset() + delta);
                        stored.add(record.timestampMs());
                    });
                    end = one.endOffset();
                }
                end = part.next();
            }
            queue.setStored(end);
        }
        assertThat(stored).isEqualTo(source);
        mirrors.forEach(queue -> queue.setStored(sourceEnd));
        assertThat(mirrors).allMatch(queue -> queue.bytes() == 0);
    }
}
