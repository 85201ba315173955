package io.holdfast.node.replica;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.BeginRecoveryCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MirrorCopy;
import io.holdfast.internal.v1.MirrorFence;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.PartitionToRecover;
import io.holdfast.internal.v1.ReportSurvivorCommand;
import io.holdfast.internal.v1.Survivor;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One survivor's steps in a recovery, with restarts between them. */
class ReplicaRecoveriesTest {
    private static final long SKIP = 1_000_000_000;

    @TempDir
    private Path folder;

    private PartitionEngine engine;
    private MetadataLog metadata;
    private MovingNode node;
    private GroupId group;

    /** The replica has a small and a large record. */
    private void start(PartitionEngine formedWith) throws Exception {
        start(formedWith, "orders");
    }

    private void start(PartitionEngine formedWith, String topic) throws Exception {
        engine = formedWith;
        metadata = new MetadataLog(engine);
        node = new MovingNode(folder, engine);
        metadata.register(node.identity.self());
        group = metadata.create(topic, 1, 1).get(0);
        node.state.publish(metadata.image());
        node.replicas.add(metadata.image(), metadata.image().topic(topic), 0);
        append("earliest".getBytes(ISO_8859_1));
        append(PayloadStore.WRITTEN_ONCE_BYTES_MIN);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"PARTITION_ENGINE_RATIS", "PARTITION_ENGINE_SHARED"})
    void shouldApplyItsWholeLogOnceWhereverItCrashes(PartitionEngine formedWith) throws Exception {
        start(formedWith);
        restartSealed();
        assertThat(replica().highWatermark()).as("applied records").isZero();
        sealAndReport();

        for (MovingNode.Step step : MovingNode.Step.values()) {
            node.failAfter(step);
            assertThatThrownBy(this::continueAlone).hasMessageContaining("the test fails");
            restart();
            assertThatThrownBy(() -> node.replicas.open(replica(), true)).hasMessageContaining("lost its majority");
        }
        continueAlone();
        append(10);
        restart();
        continueAlone();

        assertOffsetsAfterAnAppend(0L, 1L, SKIP + 2, SKIP + 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"PARTITION_ENGINE_RATIS", "PARTITION_ENGINE_SHARED"})
    void shouldNotContinueWithoutAnEntryThatWasDamagedAfterItsReport(PartitionEngine formedWith) throws Exception {
        start(formedWith);
        append("marked".getBytes(ISO_8859_1));
        restartSealed();
        sealAndReport();

        replaceInJournal("marked", "MARKED");
        assertThatThrownBy(this::continueAlone).hasMessageContaining("damaged after the recovery had chosen it");

        replaceInJournal("MARKED", "marked");
        continueAlone();
        assertOffsetsAfterAnAppend(0L, 1L, 2L, SKIP + 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"PARTITION_ENGINE_RATIS", "PARTITION_ENGINE_SHARED"})
    void shouldContinueIfItHasReportedThatItsFirstEntryIsDamaged(PartitionEngine formedWith) throws Exception {
        start(formedWith);
        restartSealed();
        replaceInJournal("earliest", "EARLIEST");
        sealAndReport();

        continueAlone();

        assertOffsetsAfterAnAppend(SKIP);
    }

    @ParameterizedTest
    @CsvSource({"500, 0, 0, 500", "2, 600, 0, 600", "500, 0, 200, 700"})
    void shouldCountWhatUnappliedEntriesOfAMirrorSkip(long next, long start, long skip, long end) throws Exception {
        start(PARTITION_ENGINE_SHARED);
        propose(PartitionCommand.newBuilder()
                .setAppend(AppendCommand.newBuilder()
                        .setMirror(MirrorCopy.newBuilder()
                                .setEpoch(1)
                                .setFromOffset(2)
                                .setNextOffset(next)
                                .setStartOffset(start))));
        propose(PartitionCommand.newBuilder()
                .setMirrorFence(MirrorFence.newBuilder().setEpoch(2).setSkip(skip)));
        assertThat(replica().highWatermark()).isEqualTo(end);
        restartSealed();

        assertThat(node.recoveries.verify(replica()).orElseThrow().getEndOffset())
                .isEqualTo(end);
    }

    @Test
    void shouldRecoverAHibernatedReplicaTwice() throws Exception {
        start(PARTITION_ENGINE_RATIS);
        for (int i = 0; i < 2; i++) {
            node.lead(group);
            node.replicas.hibernate(replica());
            begin(PartitionToRecover.newBuilder());
            sealAndReport();
            continueAlone();
        }

        assertOffsetsAfterAnAppend(0L, 1L, 2 * SKIP + 2);
    }

    @Test
    void shouldFinishAChangeOfTheEngineFirst() throws Exception {
        start(PARTITION_ENGINE_RATIS);
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        long handOver = metadata.begin(group, PARTITION_ENGINE_SHARED);
        assertThat(node.seals.seal(replica(), handOver, node.lead(group).logEnd()))
                .isTrue();
        metadata.end(group, handOver, true);

        assertThat(node.recoveries.seal(replica(), begin(PartitionToRecover.newBuilder())))
                .isFalse();
        node.seals.release(replica());
        sealAndReport();
        continueAlone();

        assertOffsetsAfterAnAppend(0L, 1L, SKIP + 2);
        assertThat(node.enginesWith(group)).containsExactly(PARTITION_ENGINE_SHARED);
    }

    @Test
    void shouldKeepItsReplicaUntilABetterSurvivorHasLed() throws Exception {
        start(PARTITION_ENGINE_SHARED);
        metadata.register(NodeRow.newBuilder().setNodeId(2).build());
        move(1, 2);
        begin(PartitionToRecover.newBuilder());
        sealAndReport();
        confirm();
        report(
                2,
                Optional.of(Survivor.newBuilder()
                        .setNodeId(2)
                        .setLastTerm(1_000)
                        .setLastIndex(1)
                        .build()));
        report(
                1,
                Optional.of(Survivor.newBuilder()
                        .setNodeId(1)
                        .setLastTerm(2_000)
                        .setLastIndex(1)
                        .build()));
        move(2, 1);

        assertThat(metadata.partition(group).getReplicaNodesList()).containsExactly(2);
        assertThat(metadata.image().needs(group, 1)).isTrue();
        assertThat(node.replicas.isLeftBehind(replica())).isFalse();
        confirm();
        move(2, 1);
        restart();
        assertThat(replica().isOpen()).isFalse();
        assertThat(node.replicas.isLeftBehind(replica())).isTrue();
    }

    @Test
    void shouldReplaceAnUnreadableReplicaOnlyIfThatIsAccepted() throws Exception {
        start(PARTITION_ENGINE_RATIS);
        node.recoveries.seal(replica(), begin(PartitionToRecover.newBuilder()));
        DurableDirectory.deleteTree(folder.resolve("partitions"));
        sealAndReport();
        assertThat(Recoveries.awaitedNodes(
                        metadata.image(), metadata.partition(group).getRecovery()))
                .isEmpty();

        begin(PartitionToRecover.newBuilder().setEmptyOn(node.identity.self()));
        sealAndReport();
        continueAlone();

        assertOffsetsAfterAnAppend(SKIP);
        assertThat(node.state.damaged().here()).isEmpty();
    }

    @Test
    void shouldAcknowledgeNothingOnTheOnlyCopyOfAShardAfterALosslessRecovery() throws Exception {
        start(PARTITION_ENGINE_SHARED, SystemTopics.SESSIONS);
        apply(MetadataCommand.newBuilder()
                .setBeginRecovery(BeginRecoveryCommand.newBuilder()
                        .setSkip(Recoveries.LOSSLESS)
                        .addPartitions(PartitionToRecover.newBuilder().setName(MetadataLog.name(group)))));
        sealAndReport();
        continueAlone();

        assertThatThrownBy(() -> append(10)).hasMessageContaining("its only intact replica is being copied");
    }

    private long begin(PartitionToRecover.Builder partition) {
        partition.setName(MetadataLog.name(group)).setExpectedRecovery(recovery());
        apply(MetadataCommand.newBuilder()
                .setBeginRecovery(
                        BeginRecoveryCommand.newBuilder().setSkip(SKIP).addPartitions(partition)));
        return recovery();
    }

    /** A sealed replica applies no entries at its start. */
    private void restartSealed() throws IOException {
        long recovery = begin(PartitionToRecover.newBuilder());
        node.identity.storeReplica(
                group,
                node.identity.replica(group).toBuilder()
                        .setSealedForRecovery(recovery)
                        .build());
        restart();
        if (engine == PARTITION_ENGINE_RATIS) { // it takes a checkpoint when it stops
            node.tables.write(new StateTables.Update().delete(StateTables.Table.CHECKPOINTS, group.bytes()));
            restart();
        }
    }

    private void sealAndReport() throws IOException {
        assertThat(node.recoveries.seal(replica(), recovery())).isTrue();
        report(1, node.recoveries.verify(replica()));
    }

    private void report(int from, Optional<Survivor> survivor) {
        ReportSurvivorCommand.Builder report = ReportSurvivorCommand.newBuilder()
                .setPartition(MetadataLog.name(group))
                .setRecovery(recovery())
                .setNodeId(from);
        survivor.ifPresent(report::setSurvivor);
        apply(MetadataCommand.newBuilder().setReportSurvivor(report));
    }

    private void move(Integer... nodes) {
        MetadataCommand.Builder command = MetadataCommand.newBuilder();
        command.getChangeReplicasBuilder()
                .addChangesBuilder()
                .setTopicId(group.topicId())
                .addAllExpectedNodes(metadata.partition(group).getReplicaNodesList())
                .addAllReplicaNodes(List.of(nodes));
        apply(command);
    }

    private void confirm() {
        MetadataCommand.Builder command = MetadataCommand.newBuilder();
        command.getConfirmReplicasBuilder()
                .addConfirmedBuilder()
                .setTopicId(group.topicId())
                .setChange(metadata.partition(group).getUnconfirmedChange());
        apply(command);
    }

    private void apply(MetadataCommand.Builder command) {
        metadata.apply(command);
        node.state.publish(metadata.image());
    }

    private void continueAlone() throws IOException {
        node.recoveries.continueAlone(replica(), metadata.partition(group));
    }

    private long recovery() {
        return metadata.partition(group).getRecovery().getId();
    }

    private PartitionReplica replica() {
        return node.state.replica(group);
    }

    private void restart() throws IOException {
        node.close();
        node = new MovingNode(folder, engine);
        node.state.publish(metadata.image());
    }

    private void replaceInJournal(String text, String replacement) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".journal")).toList()) {
                Files.writeString(file, Files.readString(file, ISO_8859_1).replace(text, replacement), ISO_8859_1);
            }
        }
    }

    private void append(int bytes) throws InterruptedException {
        append(new byte[bytes]);
    }

    private void append(byte[] value) throws InterruptedException {
        node.lead(group);
        replica().leads();
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, value, List.of()));
        replica()
                .writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .join();
    }

    private void assertOffsetsAfterAnAppend(Long... expected) throws InterruptedException {
        append(10);
        List<Long> offsets = new ArrayList<>();
        for (long next = replica().log().firstOffset(); next < replica().highWatermark(); ) {
            LogSlice slice = replica().log().read(next, replica().highWatermark(), 1 << 20);
            slice.batches().forEach(batch -> offsets.add(batch.baseOffset()));
            next = slice.nextOffset();
        }
        assertThat(offsets).containsExactly(expected);
    }

    private void propose(PartitionCommand.Builder command) {
        replica()
                .group()
                .propose(new NewEntry(ByteBuffer.wrap(command.build().toByteArray()), null))
                .join();
    }
}
