package io.holdfast.node.replica;

import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.engine.JournalFolders;
import io.holdfast.consensus.engine.LoopAssignment;
import io.holdfast.consensus.engine.SharedHosts;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionComponents;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.PayloadReaders;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.RecordCache;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.consumer.ImageTopics;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.queue.ImagePolicies;
import io.holdfast.node.queue.ParentGates;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** The replicas of a node with both engines. Closing it takes no checkpoint, as if the process had ended. */
public final class MovingNode implements Closeable {
    private static final Duration ELECTION = Duration.ofMillis(300);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PayloadReaders readers = new PayloadReaders(1);
    private final Path folder;
    final StateTables tables;
    private final RatisHost raft;
    private SharedHosts shared;
    private Step failing;
    private boolean hasAdopted;

    public final NodeIdentity identity;
    public final ClusterState state;
    final GroupHosts hosts;
    public final LocalReplicas replicas;
    public final ReplicaSeals seals;
    final ReplicaRecoveries recoveries;

    /** Where a release fails. */
    enum Step {
        OLD_FILES_DELETED,
        NEW_FILES_WRITTEN,
        CHECKPOINT_STORED
    }

    /** Starts the node, without metadata, and opens the replicas that were open. */
    MovingNode(Path folder, PartitionEngine formedWith) throws IOException {
        this(folder, formedWith, 10);
    }

    public MovingNode(Path folder, PartitionEngine formedWith, int openMax) throws IOException {
        this.folder = folder;
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        identity = NodeIdentity.open(
                tables,
                NodeRow.newBuilder().setNodeId(1).setRaftAddress("127.0.0.1:1").build());
        state = new ClusterState("c", 1, formedWith);
        raft = new RatisHost(
                self(),
                "c",
                "127.0.0.1",
                0,
                folder.resolve("raft"),
                new RaftSettings(ELECTION, ELECTION.multipliedBy(2), 1 << 20, 1 << 20, 1 << 20, 1 << 20),
                false,
                null,
                MemoryBudget.ofThisHeap(),
                new RatisJournal.Setup(JournalSettings.ofSize(1 << 20, Duration.ofDays(1)), failure -> {}));
        hosts = new GroupHosts(new FailingHost(raft), new Shared(), formedWith, true, identity.replicas());
        PartitionHost partitions = partitions();
        replicas = new LocalReplicas(hosts, partitions, identity, state, openMax, new NoActivator());
        seals = new ReplicaSeals(replicas, hosts, partitions, identity, state);
        recoveries = new ReplicaRecoveries(replicas, hosts, partitions, identity, state);
        List<PartitionReplica> interrupted = replicas.restore();
        raft.start();
        interrupted.forEach(replicas::reopen);
    }

    private Peer self() {
        return MetadataImage.peer(identity.self());
    }

    private PartitionHost partitions() throws IOException {
        return new PartitionHost(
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
                                new ImagePolicies(state, new ParentGates(state)),
                                new RecordCache(MemoryShare.of(1)),
                                MemoryShare.of(1 << 20),
                                timer,
                                (task, delay) -> {}),
                        new ConsumerGroupResources(
                                new ImageTopics(state),
                                timer,
                                100,
                                MemoryBudget.ofThisHeap().state()),
                        new ScheduleResources(timer, System::currentTimeMillis, late -> {}),
                        new ObjectCache(
                                () -> {
                                    throw new IOException("no tier");
                                },
                                MemoryShare.of(1),
                                timer),
                        topicId -> state.image().topicIncludingDeleted(topicId)),
                new PartitionHost.PartitionSettings(1 << 20, 1 << 20, 1 << 20, MemoryShare.of(1 << 20)));
    }

    /** Opens a replica without other members, whatever the limit. Returns when it leads, and has applied its log. */
    public ReplicatedGroup lead(GroupId group) throws InterruptedException {
        replicas.reopen(state.replica(group));
        ReplicatedGroup handle = state.replica(group).group();
        while (!handle.isReadyLeader()
                || handle.appliedIndex() != handle.logEnd().index()) {
            handle.elect();
            Thread.sleep(20);
        }
        return handle;
    }

    /** @param step null for none */
    void failAfter(Step step) {
        failing = step;
        hasAdopted = false;
    }

    /** The engines that have a Raft log of the group. */
    List<PartitionEngine> enginesWith(GroupId group) {
        List<PartitionEngine> engines = new ArrayList<>();
        if (raft.exists(group)) {
            engines.add(PartitionEngine.PARTITION_ENGINE_RATIS);
        }
        if (shared != null && shared.exists(group)) {
            engines.add(PartitionEngine.PARTITION_ENGINE_SHARED);
        }
        return engines;
    }

    boolean runsSharedEngine() {
        return shared != null;
    }

    @Override
    public void close() throws IOException {
        if (shared != null) {
            shared.close();
        }
        raft.close();
        tables.close();
        readers.close();
        timer.shutdownNow();
    }

    private final class Shared implements GroupHosts.OnDemand {
        @Override
        public GroupHost start() throws IOException {
            SharedHosts.Setup setup = new SharedHosts.Setup(
                    self(),
                    "c",
                    JournalSettings.ofSize(1 << 20, Duration.ofHours(1)),
                    MemoryBudget.ofThisHeap(),
                    Timing.of(ELECTION, ELECTION.multipliedBy(2)),
                    (channel, host, port) -> {},
                    failure -> {});
            shared = new SharedHosts(setup, new JournalFolders(folder.resolve("journal")), new LoopAssignment(1));
            return new FailingHost(shared);
        }

        @Override
        public void remove() throws IOException {
            if (shared != null) {
                shared.close();
                shared = null;
            }
            DurableDirectory.deleteTree(folder.resolve("journal"));
        }
    }

    private final class FailingHost implements GroupHost {
        private final GroupHost host;

        FailingHost(GroupHost host) {
            this.host = host;
        }

        private void passed(Step step) {
            if (step == failing) {
                throw new IllegalStateException("the test fails after " + step);
            }
        }

        @Override
        public ByteBuffer adopt(GroupId group, ClosedState closed) throws IOException {
            passed(Step.OLD_FILES_DELETED);
            ByteBuffer members = host.adopt(group, closed);
            passed(Step.NEW_FILES_WRITTEN);
            hasAdopted = true;
            return members;
        }

        @Override
        public ReplicatedGroup closed(GroupId group, ClosedState closed) {
            if (hasAdopted) {
                passed(Step.CHECKPOINT_STORED);
            }
            return host.closed(group, closed);
        }

        @Override
        public boolean exists(GroupId group) {
            return host.exists(group);
        }

        @Override
        public boolean hasSharedLog() {
            return host.hasSharedLog();
        }
    }

    private static final class NoActivator implements PartitionReplica.Activator {
        @Override
        public CompletableFuture<Void> activate(PartitionReplica replica) {
            return CompletableFuture.failedFuture(new IOException("the test opens it"));
        }

        @Override
        public CompletableFuture<Boolean> confirmHibernation(PartitionReplica replica) {
            return CompletableFuture.completedFuture(false);
        }
    }
}
