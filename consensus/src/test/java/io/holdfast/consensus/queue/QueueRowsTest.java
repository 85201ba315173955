package io.holdfast.consensus.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueClose;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups in which many records wait for a retry while the ones in between are settled. */
class QueueRowsTest {
    private static final long GROUP = 5;

    @TempDir
    Path folder;

    private static AppliedEntry entry(long endOfLog) {
        return new AppliedEntry(1, 1, 1, 0, endOfLog, new OpenTransactions());
    }

    private static QueueOperation.Builder operation() {
        return QueueOperation.newBuilder().setGroupId(GROUP);
    }

    private static OffsetRange range(long from, long to) {
        return OffsetRange.newBuilder().setFrom(from).setTo(to).build();
    }

    private static QueueOperation settle(long offset, Outcome outcome) {
        return operation()
                .setSettle(QueueSettle.newBuilder()
                        .setRange(range(offset, offset + 1))
                        .setLeaseId(1)
                        .setOutcome(outcome)
                        .setDelayMs(1000)
                        .setFailuresMax(5))
                .build();
    }

    /** Leases records, and lets every second one wait. */
    private static void delay(QueueTable table, int waiting) {
        QueueCommand.Builder command = QueueCommand.newBuilder()
                .addOperations(operation().setOpen(QueueOpen.getDefaultInstance()))
                .addOperations(operation()
                        .setAcquire(QueueAcquire.newBuilder()
                                .setMember("m")
                                .setLeaseMs(1000)
                                .addRanges(range(0, 2L * waiting))));
        for (int i = 0; i < waiting; i++) {
            command.addOperations(settle(2L * i, Outcome.OUTCOME_RETRY));
            command.addOperations(settle(2L * i + 1, Outcome.OUTCOME_ACCEPT));
        }
        table.apply(command.build(), entry(2L * waiting));
    }

    @Test
    void shouldStoreTheRecordsOfAGroupInParts() throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<QueueTable> replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), QueueTable.TYPE);
            delay(replica.table(), 2000);
            assertThat(restarted(replica)).hasSize(4000);

            QueueCommand accept = QueueCommand.newBuilder()
                    .setClockMs(1000)
                    .addOperations(operation()
                            .setAcquire(QueueAcquire.newBuilder()
                                    .setMember("m")
                                    .setLeaseMs(1000)
                                    .addRanges(range(0, 3000))))
                    .addOperations(operation()
                            .setSettle(QueueSettle.newBuilder()
                                    .setRange(range(0, 3000))
                                    .setLeaseId(2)
                                    .setOutcome(Outcome.OUTCOME_ACCEPT)))
                    .build();
            replica.table().apply(accept, entry(4000));
            assertThat(restarted(replica)).hasSize(1000);
            assertThat(rows(replica))
                    .as("the group, and offsets from 2048 and 3072 on")
                    .isEqualTo(3);

            replica.table()
                    .apply(
                            QueueCommand.newBuilder()
                                    .addOperations(operation().setClose(QueueClose.getDefaultInstance()))
                                    .build(),
                            entry(4000));
            replica.checkpoint(3, 0);
            assertThat(rows(replica)).isZero();
        }
    }

    /** Returns the ranges after a restart, which must be those from before it. */
    private static List<StatusRange> restarted(TableReplica<QueueTable> replica) throws IOException {
        List<StatusRange> before =
                List.copyOf(replica.table().state(GROUP).runs().all());
        replica.checkpoint(1, 0);
        replica.restart();
        assertThat(List.copyOf(replica.table().state(GROUP).runs().all())).isEqualTo(before);
        return before;
    }

    private static int rows(TableReplica<QueueTable> replica) throws IOException {
        List<Integer> sizes = new ArrayList<>();
        replica.rows().readAll((key, value) -> sizes.add(value.length));
        return sizes.size();
    }

    @Test
    void shouldDeliverNewRecordsWhileManyWaitAndSayWhenThereAreTooMany() {
        TestQueues queues = new TestQueues();
        int waiting = Candidates.RUNS_MAX / 2 - 1;
        queues.partition.skip(2 * waiting);
        delay(queues.partition.table, waiting);
        queues.partition.append("new", "newer", "newest");

        List<LeasedRecord> leased = queues.acquire(2).join();

        assertThat(leased).extracting(LeasedRecord::offset).containsExactly(2L * waiting, 2L * waiting + 1);
        queues.settle(Outcome.OUTCOME_RETRY, leased.subList(0, 1)).join();
        assertThat(queues.acquire(2).join()).extracting(LeasedRecord::offset).containsExactly(2L * waiting);
        assertThat(queues.coordinator
                        .views()
                        .explain(TestQueues.GROUP, 2L * waiting + 2)
                        .getExplanationList())
                .anyMatch(reason -> reason.contains("out of order"));
    }

    @Test
    void shouldDeliverNoNewRecordsToALargeStateWhileMemoryIsShort() {
        TestQueues queues = new TestQueues();
        queues.partition.skip(2_000);
        delay(queues.partition.table, 1_000);
        queues.partition.append("new");
        assertThat(queues.partition.table.heapBytes()).isGreaterThan(400_000);

        queues.partition.table.setMemoryShort(true);
        assertThat(queues.acquire(1).join()).isEmpty();

        queues.partition.table.setMemoryShort(false);
        assertThat(queues.acquire(1).join()).hasSize(1);
    }
}
