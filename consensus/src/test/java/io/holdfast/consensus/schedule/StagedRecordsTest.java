package io.holdfast.consensus.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagedRecordsTest {
    private static final ByteString BATCH = ByteString.copyFromUtf8("batch");

    @Test
    void shouldScheduleOnlyCommittedRecordsThroughRestarts(@TempDir Path folder) throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<ScheduleTable> replica =
                    new TableReplica<>(tables, GroupId.ofPartition(1, 0), ScheduleTable.TYPE);
            SchedulePosition committed = replica.table().stage(stamp(1), 10, BATCH);
            replica.table().stage(stamp(2), 20, BATCH);
            SchedulePosition plain = replica.table().add(30, BATCH);
            replica.table().flush();
            replica.checkpoint(1, 0);

            for (int replay = 0; replay < 2; replay++) {
                replica.restart();
                assertDue(replica.table(), plain);
                assertThat(replica.table().remove(committed)).isFalse();
                end(replica.table(), 1, true);
                end(replica.table(), 2, false);
                end(replica.table(), 1, true);
                assertDue(replica.table(), committed, plain);
            }
            replica.checkpoint(2, 0);
            replica.restart();

            assertDue(replica.table(), committed, plain);
            assertThat(replica.table().bytes()).isEqualTo(2L * BATCH.size());
        }
    }

    private static void assertDue(ScheduleTable table, SchedulePosition... positions) throws IOException {
        assertThat(table.due(100, 10, 1000)).map(ScheduledRecord::position).containsExactly(positions);
        assertThat(table.records()).isEqualTo(positions.length);
    }

    private static TransactionStamp stamp(long producerId) {
        return TransactionStamp.newBuilder().setProducerId(producerId).build();
    }

    private static void end(ScheduleTable table, long producerId, boolean commits) {
        table.transactionEnded(
                TransactionEnd.newBuilder()
                        .setProducerId(producerId)
                        .setCommit(commits)
                        .build(),
                new AppliedEntry(2, 1, 0, 0, 0, new OpenTransactions()));
    }
}
