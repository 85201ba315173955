package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueAcquire;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueDiscard;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueuePurge;
import io.holdfast.internal.v1.QueueReply;
import io.holdfast.internal.v1.QueueResult;
import io.holdfast.internal.v1.QueueSaveSnapshot;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.QueueSettle;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A queue group goes on where it was after its partition has hibernated, and after a crash. */
class QueueGroupRestartTest {
    private static final long GROUP = 5;
    private static final OffsetRange FIRST =
            OffsetRange.newBuilder().setFrom(0).setTo(1).build();

    @TempDir
    Path folder;

    private static QueueResult apply(PartitionReplica replica, long clockMs, QueueOperation.Builder operation) {
        QueueCommand command = QueueCommand.newBuilder()
                .setClockMs(clockMs)
                .addOperations(operation.setGroupId(GROUP))
                .build();
        return replica.propose(QueueTable.TYPE, command, QueueReply.parser())
                .join()
                .getResults(0);
    }

    private static QueueResult extend(PartitionReplica replica, long clockMs) {
        return apply(
                replica,
                clockMs,
                QueueOperation.newBuilder()
                        .setSettle(QueueSettle.newBuilder()
                                .setRange(FIRST)
                                .setLeaseId(1)
                                .setOutcome(Outcome.OUTCOME_EXTEND)
                                .setDelayMs(50)
                                .setLeaseTotalMaxMs(100)));
    }

    private static long purge(PartitionReplica replica) {
        return apply(
                        replica,
                        0,
                        QueueOperation.newBuilder()
                                .setPurge(QueuePurge.newBuilder().setPurgeId(9).setBeforeOffset(10)))
                .getPurged();
    }

    private static void append(PartitionReplica replica, int records) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        for (int i = 0; i < records; i++) {
            batch.add(new LogRecord(0, null, new byte[1], List.of()));
        }
        replica.writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .join();
    }

    /** Retention decides by what the group needs, and asks other nodes before it deletes. */
    @Test
    void shouldKeepWhatAGroupGetsBackBeforeItIsDeleted() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();
            append(replica, 3);
            apply(replica, 0, QueueOperation.newBuilder().setOpen(QueueOpen.getDefaultInstance()));
            assertThat(purge(replica)).isEqualTo(3);
            apply(
                    replica,
                    0,
                    QueueOperation.newBuilder().setSeek(QueueSeek.newBuilder().setOffset(1)));

            assertThat(replica.commands()
                            .trim(TrimCommand.newBuilder()
                                    .setBeforeOffset(3)
                                    .addAllQueueGroupIds(List.of(GROUP, 6L))
                                    .build())
                            .join())
                    .isEqualTo(1);
            assertThat(replica.commands().trim(3).join())
                    .as("if an operator says so")
                    .isEqualTo(3);
        }
    }

    @Test
    void shouldKnowHowLongALeaseHasLastedAndWhatWasPurged() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();
            append(replica, 2);
            apply(replica, 10, QueueOperation.newBuilder().setOpen(QueueOpen.getDefaultInstance()));
            apply(
                    replica,
                    10,
                    QueueOperation.newBuilder()
                            .setAcquire(QueueAcquire.newBuilder()
                                    .setMember("m")
                                    .setLeaseMs(50)
                                    .addRanges(FIRST)));

            partition.hibernate();
            partition.open();
            assertThat(extend(replica, 70).getAtLimitList())
                    .as("until 110, when it has lasted for 100")
                    .isEmpty();
            partition.stop();
            partition.open();
            assertThat(extend(replica, 80).getAtLimitList()).containsExactly(FIRST);

            assertThat(purge(replica)).isEqualTo(2);
            append(replica, 1);
            partition.hibernate();
            partition.open();
            assertThat(purge(replica)).as("the same request again").isEqualTo(2);
        }
    }

    @Test
    void shouldKeepASnapshotAndItsRecordsOverRestarts() throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            PartitionReplica replica = partition.replica();
            append(replica, 6);
            apply(
                    replica,
                    0,
                    QueueOperation.newBuilder().setOpen(QueueOpen.newBuilder().setStartOffset(1)));
            OffsetRange settled = OffsetRange.newBuilder().setFrom(3).setTo(5).build();
            apply(
                    replica,
                    0,
                    QueueOperation.newBuilder()
                            .setDiscard(QueueDiscard.newBuilder().addRanges(settled)));
            apply(
                    replica,
                    0,
                    QueueOperation.newBuilder()
                            .setSaveSnapshot(QueueSaveSnapshot.newBuilder().setSnapshotId(8)));
            assertThat(purge(replica)).isEqualTo(3);
            partition.stop();
            partition.open();
            partition.hibernate();
            assertThat(replica.queues().snapshotIds()).containsExactly(8L);
            partition.open();

            TrimCommand.Builder trim = TrimCommand.newBuilder().setBeforeOffset(6);
            assertThat(replica.commands()
                            .trim(trim.setSparesSnapshotsFrom(0).build())
                            .join())
                    .isEqualTo(1);
            assertThat(replica.commands()
                            .trim(trim.setSparesSnapshotsFrom(4).build())
                            .join())
                    .as("if the size limit says so")
                    .isEqualTo(4);
            apply(
                    replica,
                    0,
                    QueueOperation.newBuilder().setSeek(QueueSeek.newBuilder().setSnapshotId(8)));
            assertThat(replica.queues().coordinator().views().floor(GROUP)).isEqualTo(5);

            apply(replica, 0, QueueOperation.newBuilder().setDeleteSnapshotId(8));
            partition.hibernate();
            assertThat(replica.queues().snapshotIds()).isEmpty();
        }
    }
}
