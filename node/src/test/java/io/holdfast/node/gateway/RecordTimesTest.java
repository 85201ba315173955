package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Searches that reach their limit. KafkaAdminIT has the others. */
class RecordTimesTest {
    private static final int BATCH_BYTES = Log.batch(0, 0).remaining();

    @Test
    void shouldStopBeforeTheRecordIfItIsTooFarAway() {
        Log log = new Log(10, 20, 30, 40, 50);
        assertThat(search(log, 2 * BATCH_BYTES).firstFrom(45, 0, 5)).isEqualTo(new TimedOffset(2, 45));
        assertThat(search(log, 5 * BATCH_BYTES).firstFrom(45, 0, 5)).isEqualTo(new TimedOffset(4, 50));
    }

    @Test
    void shouldLookForTheNewestRecordOnlyAtTheEnd() {
        Log log = new Log(90, 20, 50, 40);
        assertThat(search(log, 2 * BATCH_BYTES).newest(log::keeping, 4)).isEqualTo(new TimedOffset(2, 50));
    }

    @Test
    void shouldFindTheNewestRecordInABatchThatIsLargerThanTheLimit() {
        Log log = new Log(10, 20);
        assertThat(search(log, 1).newest(log::keeping, 2)).isEqualTo(new TimedOffset(1, 20));
    }

    /** A small batch can be large when it is decompressed. */
    @Test
    void shouldCountWhatItDecodes() {
        Log log = new Log(-1, -1, -1, -1);
        assertThat(search(log, 3 * BATCH_BYTES).firstFrom(45, 0, 4)).isEqualTo(new TimedOffset(2, 45));
    }

    @Test
    void shouldNotReadTheWholeLogIfItsLastRecordsHaveNoTime() {
        Log log = new Log(10, -1, -1, -1);
        assertThat(search(log, BATCH_BYTES).newest(log::keeping, 4)).isEqualTo(TimedOffset.NONE);
    }

    @Test
    void shouldEndWhenItsResultIsNoLongerWanted() {
        RecordTimes unwanted = new RecordTimes(new Log(10), BATCH_BYTES, () -> {
            throw new IllegalStateException();
        });
        assertThatIllegalStateException().isThrownBy(() -> unwanted.firstFrom(0, 0, 1));
    }

    private static RecordTimes search(Log log, int bytesMax) {
        return new RecordTimes(log, bytesMax, () -> {});
    }

    /** Has a batch with one record for each time, and returns one batch at a time. */
    private record Log(long... times) implements ReadableLog {
        static ByteBuffer batch(long offset, long time) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE);
            builder.add(new LogRecord(time, null, new byte[100], List.of()));
            ByteBuffer batch = builder.build();
            RecordBatch.stamp(batch, offset, 1);
            return batch;
        }

        long keeping(long bytes) {
            return Math.max(0, times.length - bytes / BATCH_BYTES);
        }

        @Override
        public LogSlice read(long offset, long untilOffset, int bytesMax) {
            BatchEntry entry = new BatchEntry(offset, 1, 0, 0, BATCH_BYTES, 0, 0, 1, 0, 0);
            return new LogSlice(List.of(entry), batch(offset, times[(int) offset]), offset + 1);
        }

        @Override
        public long startOffset() {
            return 0;
        }

        @Override
        public long recordsEnd(long untilOffset) {
            return Math.min(untilOffset, times.length);
        }

        @Override
        public long offsetAt(long timeMs) {
            return 0;
        }
    }
}
