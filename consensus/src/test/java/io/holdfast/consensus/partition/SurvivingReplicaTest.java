package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SurvivingReplicaTest {
    @Test
    void shouldNotCountAnUnappliedDuplicateAsStored(@TempDir Path folder) throws Exception {
        AtomicLong clock = new AtomicLong(1_000);
        try (SinglePartition partition = new SinglePartition(folder, SinglePartition.NO_TIER, clock::get)) {
            appendTheFirstBatch(partition);
            partition.hibernate();
            partition.open();
            clock.set(2_000);
            appendTheFirstBatch(partition);
            partition.stop();

            SurvivingReplica.End end = new SurvivingReplica(partition.host(), partition.replica()).end();

            assertThat(end.appendMs()).isEqualTo(1_000);
            assertThat(end.appliedOffset()).isEqualTo(1);
            assertThat(end.offset()).isEqualTo(2);
        }
    }

    private static void appendTheFirstBatch(SinglePartition partition) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, new byte[1], List.of()));
        partition
                .replica()
                .writes()
                .append(new BatchAppend(batch.build(), new BatchAppend.Sequence(1, 0, 0), BatchAppend.Terms.NONE))
                .join();
    }
}
