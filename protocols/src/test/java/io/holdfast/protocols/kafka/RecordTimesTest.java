package io.holdfast.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.timestamp.ReplicaTimestamps;
import io.holdfast.consensus.timestamp.TimestampSpan;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Searches in logs of many spans. KafkaAdminIT has the others. */
class RecordTimesTest {
    private static final int VALUE_BYTES = 100_000;
    private static final int BATCH_BYTES = Log.batch(0, 0).remaining();

    /** The stored index begins anywhere, and may remember larger times of removed records. */
    @Test
    void shouldAnswerAsAScanOfTheWholeLogDoes() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            Log log = new Log(random.longs(30, -1, 40).toArray());
            List<TimestampSpan> stored = new ArrayList<>();
            for (int from = 3 * random.nextInt(11); from < 30; from += 3) {
                long maxMs = Arrays.stream(log.times, from, from + 3).max().orElseThrow();
                stored.add(new TimestampSpan(from, from + 3, 0, maxMs + 20L * random.nextInt(2)));
            }
            ReplicaTimestamps index = new ReplicaTimestamps(
                    log,
                    null,
                    offset -> stored.stream()
                            .filter(span -> span.until() > offset)
                            .toList());

            for (log.start = 0; log.start <= 30; log.start += random.nextInt(10)) {
                int end = random.nextInt(log.start, 31);
                long time = random.nextInt(42);
                long largest = Arrays.stream(log.times, log.start, end).reduce(0, Math::max);

                assertThat(result(RecordTimes.firstFrom(log, index, end, time)))
                        .as("seed %d", seed)
                        .isEqualTo(log.firstFrom(time, end));
                assertThat(result(RecordTimes.newest(log, index, end)))
                        .as("seed %d", seed)
                        .isEqualTo(log.firstFrom(largest, end));
            }
        }
    }

    @Test
    void shouldContinueWhereAnAbandonedSearchHasStopped() {
        Log log = new Log(LongStream.range(0, 100).toArray());
        ReplicaTimestamps index = new ReplicaTimestamps(log, null, offset -> List.of());
        RecordTimes abandoned = RecordTimes.firstFrom(log, index, 100, 99);
        while (log.reads < 90) {
            assertThat(abandoned.step()).isNull();
        }

        assertThat(result(RecordTimes.firstFrom(log, index, 100, 99))).isEqualTo(new TimedOffset(99, 99));
        assertThat(result(RecordTimes.newest(log, index, 100))).isEqualTo(new TimedOffset(99, 99));
        assertThat(log.reads).isLessThan(110);
    }

    private static TimedOffset result(RecordTimes search) {
        return Stream.generate(search::step)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    /** Has a batch with one record for each time, and returns one batch at a time. Every other header lacks its time. */
    private static final class Log implements ReadableLog {
        private static final int MAX_TIMESTAMP_AT = 35;

        final long[] times;
        int start;
        int reads;

        Log(long[] times) {
            this.times = times;
        }

        static ByteBuffer batch(long offset, long time) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
            builder.add(new LogRecord(time, null, new byte[VALUE_BYTES], List.of()));
            ByteBuffer batch = builder.build();
            RecordBatch.stamp(batch, offset, 1);
            return offset % 2 == 0 ? batch : batch.putLong(MAX_TIMESTAMP_AT, -1);
        }

        TimedOffset firstFrom(long time, int end) {
            return IntStream.range(start, end)
                    .filter(i -> times[i] >= time)
                    .mapToObj(i -> new TimedOffset(i, times[i]))
                    .findFirst()
                    .orElse(TimedOffset.NONE);
        }

        @Override
        public LogSlice read(long offset, long untilOffset, int bytesMax) {
            reads++;
            BatchEntry entry = new BatchEntry(offset, 1, 0, 0, BATCH_BYTES, 0, 0, 1, 0, 0);
            return new LogSlice(List.of(entry), batch(offset, times[(int) offset]), offset + 1);
        }

        @Override
        public long localStart() {
            return start;
        }

        @Override
        public long recordsEnd(long untilOffset) {
            return Math.min(untilOffset, times.length);
        }

        @Override
        public long lowerBoundAt(long timeMs) {
            return 0;
        }
    }
}
