package io.holdfast.node.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.CreateGroupCommand;
import io.holdfast.internal.v1.DeleteGroupCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.deletion.RecordHolders;
import io.holdfast.node.replica.MetadataLog;
import io.holdfast.node.replica.MovingNode;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.task.PendingWork;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The metadata change while retention waits for the positions of the consumer groups. */
@Timeout(60)
class RetentionTest {
    private final MetadataLog metadata = new MetadataLog(PartitionEngine.PARTITION_ENGINE_SHARED);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PendingWork<GroupId> trims = new PendingWork<>();
    private final CompletableFuture<List<ConsumerGroupPositions>> positions = new CompletableFuture<>();

    @TempDir
    private Path folder;

    private MovingNode node;
    private GroupId partition;

    @AfterEach
    void stop() throws IOException {
        timer.shutdownNow();
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SETTLED_RETENTION_WORK_QUEUE", "SETTLED_RETENTION_INTEREST"})
    void shouldNotTakeTheRecordsOfADeletedGroupAsSettled(SettledRetention settled) throws Exception {
        start(TopicConfig.newBuilder().setSettled(settled).setRetainBytes(2_500));
        for (int i = 0; i < 3; i++) {
            append(1_000);
        }
        beginRound();

        apply(MetadataCommand.newBuilder()
                .setDeleteGroup(DeleteGroupCommand.newBuilder().setTopic("jobs").setName("workers")));
        positions.complete(List.of());
        trims.whenDone(partition).get();

        assertThat(node.state.replica(partition).log().firstOffset())
                .as("only the size limit applies")
                .isEqualTo(1);
    }

    private void start(TopicConfig.Builder config) throws Exception {
        node = new MovingNode(folder, PartitionEngine.PARTITION_ENGINE_SHARED, 1);
        metadata.register(node.identity.self());
        partition = metadata.create("jobs", 1, 1).get(0);
        apply(MetadataCommand.newBuilder()
                .setUpdateTopic(UpdateTopicCommand.newBuilder().setName("jobs").setConfig(config)));
        apply(MetadataCommand.newBuilder()
                .setCreateGroup(CreateGroupCommand.newBuilder().setTopic("jobs").setName("workers")));
        node.replicas.add(metadata.image(), metadata.image().topic("jobs"), 0);
        node.lead(partition);
        node.state.replica(partition).leads();
    }

    private void apply(MetadataCommand.Builder command) {
        metadata.apply(command);
        node.state.publish(metadata.image());
    }

    private void append(int bytes) throws Exception {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, new byte[bytes], List.of()));
        node.state
                .replica(partition)
                .writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .get();
    }

    /** Returns when a round has asked for the positions. */
    private void beginRound() throws InterruptedException {
        RecordHolders holders = new RecordHolders(node.state, () -> false);
        holders.protocolsStarted();
        NodeContext context =
                new NodeContext(null, node.state, null, null, null, null, null, null, timer, timer, timer, null, null);
        CountDownLatch asked = new CountDownLatch(1);
        Retention retention = new Retention(
                context,
                topicIds -> {
                    asked.countDown();
                    return positions;
                },
                trims,
                holders);
        try (retention) {
            asked.await();
        }
    }
}
