package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueReply;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionComponentsTest {
    @TempDir
    Path folder;

    /** Changes the table of queue groups. */
    private static void setClock(PartitionReplica replica, long ms) {
        QueueCommand command = QueueCommand.newBuilder().setClockMs(ms).build();
        replica.propose(QueueTable.TYPE, command, QueueReply.parser()).join();
    }

    private static long clock(PartitionReplica replica) {
        return replica.ask(QueueTable.TYPE, QueueTable::clockMs);
    }

    @Test
    void shouldGiveEachTableAnIdOfItsOwn() {
        assertThat(PartitionComponents.TABLES).extracting(TableType::id).doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepATableWhileThePartitionHibernatesAndRestarts() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();
            setClock(replica, 5);
            assertThat(clock(replica)).isEqualTo(5);

            partition.hibernate();
            assertThat(replica.isHibernated()).isTrue();
            assertThat(clock(replica)).isEqualTo(5);

            partition.open();
            assertThat(clock(replica)).isEqualTo(5);
            setClock(replica, 6);

            partition.stop();
            assertThat(replica.isHibernated())
                    .as("an entry is in no checkpoint yet")
                    .isFalse();
            partition.open();
            assertThat(clock(replica)).isEqualTo(6);
        }
    }
}
