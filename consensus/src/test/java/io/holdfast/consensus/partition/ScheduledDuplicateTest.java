package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer repeats a scheduled record. The due time of the retry can differ, because clients may give it as a delay. */
class ScheduledDuplicateTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path folder;

    private static AppendResult append(PartitionReplica replica, int sequence, @Nullable Long dueMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.producer(42, 0, sequence);
        batch.add(new LogRecord(0, null, new byte[1], List.of()));
        return replica.writes()
                .append(new BatchAppend(
                        batch.build(),
                        new BatchAppend.Sequence(42, 0, sequence),
                        BatchAppend.Terms.NONE.withDueMs(dueMs)))
                .join();
    }

    @Test
    void shouldReportWhereTheFirstAttemptIsScheduled() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();
            long dueMs = System.currentTimeMillis() + HOUR_MS;
            AppendResult first = append(replica, 0, dueMs);
            AppendResult second = append(replica, 1, dueMs + 1);

            for (Long later : new Long[] {dueMs + 5, null}) {
                AppendResult retry = append(replica, 0, later);
                assertThat(retry.duplicate()).isTrue();
                assertThat(retry.dueMs()).isEqualTo(dueMs);
                assertThat(retry.firstOffset()).isEqualTo(first.firstOffset());
                assertThat(append(replica, 1, later).dueMs()).isEqualTo(dueMs + 1);
            }
            assertThat(second.firstOffset()).isNotEqualTo(first.firstOffset());
        }
    }
}
