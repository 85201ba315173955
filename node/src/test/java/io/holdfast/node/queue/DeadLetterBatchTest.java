package io.holdfast.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeadLetterBatchTest {
    private static final int BYTES_MAX = 1 << 20;

    private final DeadLetterBatch batch = new DeadLetterBatch(BYTES_MAX, BYTES_MAX);

    private List<LogRecord> records() throws Exception {
        RecordBatch built = new RecordBatch(batch.build());
        assertThat(built.sizeInBytes()).isLessThanOrEqualTo(BYTES_MAX);
        return built.records(RecordBatch.PLAIN_BYTES_MAX);
    }

    @Test
    void shouldKeepARecordThatIsSmallOnlyWhenCompressed() throws Exception {
        assertThat(batch.add(new LogRecord(0, null, new byte[3 * BYTES_MAX], List.of())))
                .isTrue();
        assertThat(batch.add(new LogRecord(0, null, new byte[1], List.of()))).isFalse();
        assertThat(records().get(0).value()).hasSize(3 * BYTES_MAX);
    }

    @Test
    void shouldLeaveOutContentThatNoBatchHolds() throws Exception {
        byte[] noise = new byte[BYTES_MAX];
        new Random(1).nextBytes(noise);
        assertThat(batch.add(new LogRecord(0, null, noise, List.of()))).isTrue();
        assertThat(records().get(0).value()).isNull();
    }

    @Test
    void shouldNotCollectMoreHeadersThanReadersDecode() throws Exception {
        LogRecord letter = new LogRecord(0, null, null, Collections.nCopies(40_000, new RecordHeader("", null)));
        assertThat(batch.add(letter)).isTrue();
        assertThat(batch.add(letter)).isFalse();
        assertThat(records()).hasSize(1);
    }
}
