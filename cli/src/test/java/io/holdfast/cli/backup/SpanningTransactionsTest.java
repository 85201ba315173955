package io.holdfast.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpanningTransactionsTest {
    private static final long PRODUCER = ProducerIdSpace.transactional(0, 1);

    private final SpanningTransactions spanning = new SpanningTransactions();

    @Test
    void shouldOrderNumbersWhoseLowBitsWrapAround() {
        Frame committed = numbered((1L << 31) - 1);
        Frame open = numbered(1L << 31);
        List.of(withEpoch(7), committed, open).forEach(frame -> spanning.add(frame, true));
        List.of(open, numbered((1L << 31) + 1)).forEach(frame -> spanning.add(frame, false));

        assertThat(List.of(withEpoch(7), committed, open))
                .map(spanning::includes)
                .containsExactly(false, false, true);
        assertThat(spanning.mayIncludeEarlierOnes()).isFalse();
    }

    @Test
    void shouldBeInDoubtOnlyIfAnEpochGoesOnAfterTheTime() {
        spanning.add(withEpoch(7), true);
        spanning.add(withEpoch(8), false);
        assertThat(spanning.mayIncludeEarlierOnes()).isFalse();

        spanning.add(withEpoch(7), false);
        assertThat(spanning.mayIncludeEarlierOnes()).isTrue();
    }

    private static Frame numbered(long number) {
        return frame(batch(7).withTransaction(PRODUCER, number));
    }

    private static Frame withEpoch(int epoch) {
        return frame(batch(epoch));
    }

    private static RecordBatch batch(int epoch) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.producer(PRODUCER, epoch, 0);
        batch.add(new LogRecord(1, null, new byte[1], List.of()));
        return new RecordBatch(batch.build());
    }

    private static Frame frame(RecordBatch batch) {
        return new Frame(0, 1, 1, batch.bytes());
    }
}
