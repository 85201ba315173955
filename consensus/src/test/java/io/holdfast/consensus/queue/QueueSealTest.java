package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueSeal;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueSealTest {
    @Test
    void shouldSealOnlyAtTheExpectedEndOfTheLogAndKeepTheSealOverARestart(@TempDir Path folder) throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<QueueTable> replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), QueueTable.TYPE);

            assertThat(sealEmptyLog(replica, 1)).isZero();
            assertThat(sealEmptyLog(replica, 0)).isEqualTo(GROUP);
        }
    }

    private static long sealEmptyLog(TableReplica<QueueTable> replica, long expectedEnd) throws IOException {
        QueueCommand seal = QueueCommand.newBuilder()
                .addOperations(QueueCoordinator.operation(GROUP)
                        .setSeal(QueueSeal.newBuilder().setLogEnd(expectedEnd)))
                .build();
        replica.table().apply(seal, new FakePartition().nextEntry());
        replica.checkpoint(1, 0);
        replica.restart();
        return replica.table().sealedGroupId();
    }
}
