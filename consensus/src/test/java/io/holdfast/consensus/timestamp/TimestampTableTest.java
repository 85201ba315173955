package io.holdfast.consensus.timestamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimestampTableTest {
    @Test
    void shouldCoverALargeLogWithFewEvenSpansThroughARestart(@TempDir Path folder) throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<TimestampTable> replica =
                    new TableReplica<>(tables, GroupId.ofPartition(1, 0), TimestampTable.TYPE);
            long[] times = new Random(1).longs(20_000, 0, 1_000_000).toArray();
            BatchHeader.Builder batch = BatchHeader.newBuilder().setSize(100_000);
            replica.table().batchAppended(batch.build(), 0, 1);
            assertThat(replica.table().from(0)).as("below feature level 3").isEmpty();

            for (int i = 1; i < times.length; i++) {
                replica.table()
                        .batchAppended(batch.setIndexedTimestampMs(times[i]).build(), i, 1);
            }
            List<TimestampSpan> spans = replica.table().from(0);
            replica.checkpoint(1, times.length);
            replica.restart();

            assertThat(replica.table().from(0)).isEqualTo(spans).hasSize(TimestampSpans.SPANS_MAX);
            int next = 1;
            for (TimestampSpan span : spans) {
                assertThat(span.from()).isEqualTo(next);
                assertThat(span.until() - next).isLessThan(times.length / 500);
                assertThat(Arrays.stream(times, next, (int) span.until()).max()).hasValue(span.maxMs());
                next = (int) span.until();
            }
            assertThat(next).isEqualTo(times.length);
            replica.table().logTrimmed(times.length - 1);
            assertThat(replica.table().from(0)).hasSize(1);
        }
    }
}
