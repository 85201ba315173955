package io.holdfast.node.replica;

import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_RATIS;
import static io.holdfast.internal.v1.PartitionEngine.PARTITION_ENGINE_SHARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One member's steps in a hand-over, with a restart after each. */
@Tag("ci")
class ReplicaSealsTest {
    private final MetadataLog metadata = new MetadataLog(PARTITION_ENGINE_RATIS);

    @TempDir
    private Path folder;

    private MovingNode node;
    private GroupId group;
    private int records;
    private long term;

    @BeforeEach
    void start() throws Exception {
        node = new MovingNode(folder, PARTITION_ENGINE_RATIS);
        metadata.register(node.identity.self());
        group = metadata.create("orders", 1, 1).get(0);
        publish();
        node.replicas.add(metadata.image(), metadata.image().topic("orders"), 0);
        node.replicas.open(replica(), false);
        assertContinuesOn(PARTITION_ENGINE_RATIS);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void shouldStayClosedUntilTheMetadataHaveDecided() throws Exception {
        MetadataImage before = metadata.image();
        long handOver = seal(PARTITION_ENGINE_SHARED);
        assertStaysSealed();

        restart();
        assertStaysSealed();
        node.state.publish(before);
        assertStaysSealed();
        publish();
        assertStaysSealed();
        metadata.end(group, handOver, true);
        node.state.setLoading(true);
        publish();
        assertStaysSealed();

        node.state.setLoading(false);
        release();
        assertContinuesOn(PARTITION_ENGINE_SHARED);
    }

    @Test
    void shouldContinueOnItsEngineIfTheHandOverIsCancelledOrTheMoveTurnsRound() throws Exception {
        long cancelled = seal(PARTITION_ENGINE_SHARED);
        metadata.end(group, cancelled, false);
        release();
        assertContinuesOn(PARTITION_ENGINE_RATIS);
        assertThat(node.seals.seal(replica(), cancelled, settledEnd()))
                .as("a late request")
                .isFalse();

        long overtaken = seal(PARTITION_ENGINE_SHARED);
        metadata.setTarget(PARTITION_ENGINE_RATIS);
        metadata.end(group, overtaken, true);
        restart();
        release();
        assertContinuesOn(PARTITION_ENGINE_RATIS);
    }

    @ParameterizedTest
    @EnumSource(MovingNode.Step.class)
    void shouldFinishAMoveThatEndedAfter(MovingNode.Step step) throws Exception {
        for (PartitionEngine target : List.of(PARTITION_ENGINE_SHARED, PARTITION_ENGINE_RATIS)) {
            metadata.end(group, seal(target), true);
            node.failAfter(step);
            assertThatThrownBy(this::release).hasMessageContaining("the test fails");
            assertThat(node.state.damaged().here()).containsOnlyKeys(group);

            restart();
            assertStaysSealed();
            release();
            restart(); // before the new engine has a leader or an entry
            assertContinuesOn(target);
        }
        assertThat(node.runsSharedEngine()).isFalse();
    }

    @Test
    void shouldRepeatAFailedMoveAndRemoveTheEngineThatItNoLongerNeeds() throws Exception {
        assertThat(node.runsSharedEngine()).isFalse();
        metadata.end(group, seal(PARTITION_ENGINE_SHARED), true);
        node.failAfter(MovingNode.Step.NEW_FILES_WRITTEN);
        assertThatThrownBy(this::release).hasMessageContaining("the test fails");
        node.failAfter(null);
        release();
        assertContinuesOn(PARTITION_ENGINE_SHARED);

        metadata.end(group, seal(PARTITION_ENGINE_RATIS), true);
        assertThat(node.runsSharedEngine()).isTrue();
        release();
        node.hosts.prepareFor(PARTITION_ENGINE_RATIS);

        assertContinuesOn(PARTITION_ENGINE_RATIS);
        assertThat(node.runsSharedEngine()).isFalse();
    }

    /** The group has replaced this member, and has moved back without it. */
    @Test
    void shouldNeedNoFilesOfItsEngineAfterItHasMissedTwoMoves() throws Exception {
        metadata.end(group, seal(PARTITION_ENGINE_SHARED), true);
        node.failAfter(MovingNode.Step.NEW_FILES_WRITTEN);
        assertThatThrownBy(this::release).hasMessageContaining("the test fails");
        metadata.setTarget(PARTITION_ENGINE_RATIS);
        metadata.end(group, metadata.begin(group, PARTITION_ENGINE_RATIS), true);
        node.failAfter(null);

        release();

        assertContinuesOn(PARTITION_ENGINE_RATIS);
    }

    @Test
    void shouldBeSealedOnlyAtItsLastEntryAndForOneHandOver() throws Exception {
        EntryId earlier = settledEnd();
        append();
        EntryId end = settledEnd();
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        long handOver = metadata.begin(group, PARTITION_ENGINE_SHARED);

        assertThat(node.seals.seal(replica(), handOver, earlier)).isFalse();
        assertThat(node.seals.seal(replica(), handOver, new EntryId(end.term() + 1, end.index())))
                .isFalse();
        assertThat(replica().isOpen()).isTrue();

        assertThat(node.seals.seal(replica(), handOver, end)).isTrue();
        assertThat(node.seals.seal(replica(), handOver, end)).isTrue();
        assertThat(node.seals.seal(replica(), handOver, earlier)).isFalse();
        assertThat(node.seals.seal(replica(), handOver + 1, end)).isFalse();
    }

    @Test
    void shouldStartTheNewEngineBeforeItsSealEvenIfItsMetadataAreBehind() throws Exception {
        metadata.setTarget(PARTITION_ENGINE_SHARED);
        long handOver = metadata.begin(group, PARTITION_ENGINE_SHARED);

        assertThat(node.seals.seal(replica(), handOver, settledEnd())).isTrue();

        assertThat(node.runsSharedEngine()).isTrue();
    }

    @Test
    void shouldBeLeftBehindOnlyIfThePartitionHasMovedWithoutItsSeal() throws Exception {
        metadata.end(group, seal(PARTITION_ENGINE_SHARED), true);
        publish();
        assertThat(node.replicas.isLeftBehind(replica())).isFalse();
        release();
        assertThat(node.replicas.isLeftBehind(replica())).isFalse();

        metadata.setTarget(PARTITION_ENGINE_RATIS);
        metadata.end(group, metadata.begin(group, PARTITION_ENGINE_RATIS), true);
        publish();

        assertThat(node.replicas.isLeftBehind(replica())).isTrue();
    }

    @Test
    void shouldLeaveNothingOfASealedReplicaWhoseTopicIsDeleted() throws Exception {
        metadata.end(group, seal(PARTITION_ENGINE_SHARED), true);
        node.failAfter(MovingNode.Step.NEW_FILES_WRITTEN);
        assertThatThrownBy(this::release).hasMessageContaining("the test fails");
        metadata.apply(MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder().setName("orders")));
        publish();
        assertStaysSealed();

        node.replicas.delete(replica());

        assertThat(node.enginesWith(group)).isEmpty();
        assertThat(node.identity.replicas()).isEmpty();
        assertThat(node.seals.isSealed(group)).isFalse();
    }

    private PartitionReplica replica() {
        return node.state.replica(group);
    }

    private void publish() {
        node.state.publish(metadata.image());
    }

    private void restart() throws IOException {
        node.close();
        node = new MovingNode(folder, PARTITION_ENGINE_RATIS);
    }

    /** Begins a hand-over, and seals the replica for it. */
    private long seal(PartitionEngine target) throws Exception {
        metadata.setTarget(target);
        long handOver = metadata.begin(group, target);
        publish();
        assertThat(node.seals.seal(replica(), handOver, settledEnd())).isTrue();
        return handOver;
    }

    private EntryId settledEnd() throws InterruptedException {
        ReplicatedGroup handle = replica().group();
        while (handle.appliedIndex() != handle.logEnd().index()) {
            Thread.sleep(5);
        }
        return handle.logEnd();
    }

    private void release() throws IOException {
        publish();
        assertThat(node.seals.decided()).containsExactly(replica());
        node.seals.release(replica());
    }

    private void assertStaysSealed() throws IOException {
        assertThat(node.seals.decided()).isEmpty();
        node.seals.release(replica());
        node.replicas.reopen(replica());
        assertThatThrownBy(() -> node.replicas.open(replica(), true)).hasMessageContaining("moves to another engine");
        assertThat(replica().isOpen()).isFalse();
        assertThat(replica().highWatermark()).isEqualTo(records);
    }

    /** The replica leads in a later term, has all records, and accepts another one. */
    private void assertContinuesOn(PartitionEngine engine) throws Exception {
        assertThat(replica().isOpen()).isTrue();
        assertThat(LocalReplicas.engineOf(replica())).isEqualTo(engine);
        assertThat(node.enginesWith(group)).containsExactly(engine);
        assertThat(node.state.damaged().here()).isEmpty();
        while (!replica().group().isReadyLeader()) {
            replica().group().elect();
            Thread.sleep(20);
        }
        replica().leads();
        assertThat(replica().group().term()).isGreaterThan(term);
        term = replica().group().term();
        append();
        assertThat(replica().log().read(0, records, 8 << 20).batches()).hasSize(records);
    }

    /** The record is so large that Ratis keeps it only in the segment. */
    private void append() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, new byte[PayloadStore.WRITTEN_ONCE_BYTES_MIN], List.of()));
        AppendResult result = replica()
                .writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .join();
        assertThat(result.firstOffset()).isEqualTo(records++);
    }
}
