package io.holdfast.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionComponents;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionHost.PartitionSettings;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.PayloadReaders;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.RecordCache;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.internal.v1.HibernationRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.internal.v1.ReplicaRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node has after a restart, before any group is open. */
class LocalReplicasTest {
    @TempDir
    private Path folder;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PayloadReaders readers = new PayloadReaders(1);
    private final ClusterState state = new ClusterState("c", 1);
    private StateTables tables;
    private RatisHost raft;
    private NodeIdentity identity;
    private LocalReplicas replicas;

    private static final class NoSharedEngine implements GroupHosts.OnDemand {
        @Override
        public GroupHost start() throws IOException {
            throw new IOException("all replicas are on Ratis");
        }

        @Override
        public void remove() {}
    }

    @BeforeEach
    void restart() throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        identity = NodeIdentity.open(tables, NodeRow.newBuilder().setNodeId(1).build());
        raft = new RatisHost(
                MetadataImage.peer(identity.self()),
                "127.0.0.1",
                1,
                folder.resolve("raft"),
                new RaftSettings(Duration.ofMinutes(1), Duration.ofMinutes(2), 1 << 20, 1, 1 << 20, 1));
        PartitionHost partitions = new PartitionHost(
                folder.resolve("partitions"),
                tables,
                readers,
                (node, request, part) -> {
                    throw new IOException("there is nothing to copy");
                },
                new GroupListener() {},
                timer,
                node -> "",
                System::currentTimeMillis,
                timer,
                new PartitionComponents(
                        new QueueResources(
                                null,
                                new RecordCache(MemoryShare.of(1)),
                                MemoryShare.of(1 << 20),
                                timer,
                                (task, delay) -> {}),
                        new ConsumerGroupResources(
                                null, timer, 100, MemoryBudget.ofThisHeap().state()),
                        new ScheduleResources(timer, System::currentTimeMillis, late -> {}),
                        new ObjectCache(
                                () -> {
                                    throw new IOException("no tier");
                                },
                                MemoryShare.of(1),
                                timer),
                        topicId -> null),
                new PartitionSettings(1 << 20, 1 << 20, 1 << 20, MemoryShare.of(1 << 20)));
        replicas = new LocalReplicas(
                new GroupHosts(raft, new NoSharedEngine(), PartitionEngine.PARTITION_ENGINE_RATIS, false, Map.of()),
                partitions,
                identity,
                state,
                10,
                new PartitionReplica.Activator() {
                    @Override
                    public CompletableFuture<Void> activate(PartitionReplica replica) {
                        return CompletableFuture.failedFuture(new IOException("it stays closed"));
                    }

                    @Override
                    public CompletableFuture<Boolean> confirmHibernation(PartitionReplica replica) {
                        return CompletableFuture.completedFuture(false);
                    }
                });
    }

    @AfterEach
    void close() throws IOException {
        raft.close();
        tables.close();
        readers.close();
        timer.shutdownNow();
    }

    private GroupId partition(int partition, ReplicaRow row, long writtenMs) throws IOException {
        GroupId group = GroupId.ofPartition(7, partition);
        identity.storeReplica(group, row);
        Path log = Files.createDirectories(folder.resolve("partitions/7-" + partition + "/log-0"));
        Files.setLastModifiedTime(Files.createFile(log.resolve("segment")), FileTime.fromMillis(writtenMs));
        return group;
    }

    /** Their clients wait; those of the others may come back in a minute. */
    @Test
    void shouldOpenFirstWhatWasWrittenToLast() throws IOException {
        ReplicaRow open = ReplicaRow.newBuilder().setOpened(true).build();
        GroupId idle = partition(0, open, 1_000_000);
        GroupId busiest = partition(1, open, 3_000_000);
        GroupId hibernated = partition(
                2,
                open.toBuilder()
                        .setHibernation(HibernationRow.getDefaultInstance())
                        .build(),
                4_000_000);
        GroupId busy = partition(3, open, 2_000_000);

        assertThat(replicas.restore())
                .extracting(replica -> replica.group().group())
                .containsExactly(busiest, busy, idle);

        assertThat(state.replicas()).containsOnlyKeys(idle, busiest, hibernated, busy);
        assertThat(state.replica(hibernated).isHibernated()).isTrue();
        assertThat(state.replica(busy).isHibernated())
                .as("it may lack what it has acknowledged")
                .isFalse();
    }

    @Test
    void shouldReportNoDamageIfAReplicaIsActivatedWhileTheNodeStops() throws IOException {
        GroupId group = partition(0, ReplicaRow.newBuilder().setOpened(true).build(), 0);
        replicas.restore();

        replicas.stop();

        assertThatThrownBy(() -> replicas.open(state.replica(group), true))
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE));
        assertThat(state.damaged().here()).isEmpty();
    }

    @Test
    void shouldReportNoDamageIfATopicIsDeletedBeforeItsFirstActivation() throws IOException {
        GroupId group = partition(0, ReplicaRow.newBuilder().setOpened(true).build(), 0);
        replicas.restore();
        identity.deleteReplica(group); // a replica that was never opened has no row

        assertThatThrownBy(() -> replicas.open(state.replica(group), true)).hasMessageContaining("its topic");

        assertThat(state.damaged().here()).isEmpty();
    }
}
