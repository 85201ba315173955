package io.holdfast.consensus.partition;

import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.consumer.OneTopic;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.partition.PartitionHost.PartitionSettings;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.RecordCache;
import io.holdfast.consensus.raft.CheckpointSource;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupListener;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.storage.state.StateTables;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/** A partition with one replica, in this process. */
public final class SinglePartition implements Closeable {
    /** Leaves it to the test to open a replica. */
    public static final PartitionReplica.Activator STAYS_CLOSED = new PartitionReplica.Activator() {
        @Override
        public CompletableFuture<Void> activate(PartitionReplica hibernated) {
            return CompletableFuture.failedFuture(new IOException("the test opens it"));
        }

        @Override
        public CompletableFuture<Boolean> confirmHibernation(PartitionReplica hibernated) {
            return CompletableFuture.completedFuture(true);
        }
    };

    static final ObjectCache.Store NO_TIER = () -> {
        throw new IOException("there is no tier");
    };
    private static final CheckpointSource NO_SOURCE = (node, request, part) -> {
        throw new IOException("there is nothing to copy");
    };

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PayloadReaders readers = new PayloadReaders(1);
    private final List<Peer> peers;
    private final StateTables tables;
    private final RatisHost raft;
    private final PartitionHost partitions;
    private final PartitionReplica replica;

    public SinglePartition(Path folder) throws IOException, InterruptedException {
        this(folder, NO_TIER, System::currentTimeMillis);
    }

    public SinglePartition(Path folder, ObjectCache.Store tier, LongSupplier clockMs)
            throws IOException, InterruptedException {
        int port = RaftTrio.freePort();
        peers = List.of(new Peer(1, "i", "127.0.0.1:" + port));
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        raft = new RatisHost(
                peers.get(0),
                "127.0.0.1",
                port,
                folder.resolve("raft"),
                RaftTrio.settings(Duration.ofSeconds(1), 4 << 20, 1_000_000));
        partitions = host(folder, tables, readers, timer, node -> "", NO_SOURCE, tier, clockMs);
        replica = partitions.hibernated(raft, GroupId.ofPartition(7, 0), ClosedState.neverOpened(peers), STAYS_CLOSED);
        raft.start();
        open();
    }

    /** A host for the replicas of a node, which has no others to copy from. */
    public static PartitionHost host(
            Path folder,
            StateTables tables,
            PayloadReaders readers,
            ScheduledExecutorService timer,
            IntFunction<String> addressOf)
            throws IOException {
        return host(folder, tables, readers, timer, addressOf, NO_SOURCE);
    }

    static PartitionHost host(
            Path folder,
            StateTables tables,
            PayloadReaders readers,
            ScheduledExecutorService timer,
            IntFunction<String> addressOf,
            CheckpointSource source)
            throws IOException {
        return host(folder, tables, readers, timer, addressOf, source, NO_TIER, System::currentTimeMillis);
    }

    private static PartitionHost host(
            Path folder,
            StateTables tables,
            PayloadReaders readers,
            ScheduledExecutorService timer,
            IntFunction<String> addressOf,
            CheckpointSource source,
            ObjectCache.Store tier,
            LongSupplier clockMs)
            throws IOException {
        return new PartitionHost(
                folder.resolve("partitions"),
                tables,
                readers,
                source,
                new GroupListener() {},
                timer,
                addressOf,
                clockMs,
                timer,
                new PartitionComponents(
                        new QueueResources(
                                null,
                                new RecordCache(MemoryShare.of(1)),
                                MemoryShare.of(1 << 20),
                                timer,
                                (task, delay) -> {}),
                        new ConsumerGroupResources(
                                new OneTopic(),
                                timer,
                                100,
                                MemoryBudget.ofThisHeap().state()),
                        new ScheduleResources(timer, System::currentTimeMillis, late -> {}),
                        new ObjectCache(tier, MemoryShare.of(4 << 20), timer),
                        topicId -> null),
                new PartitionSettings(1 << 20, 1 << 20, 1 << 20, MemoryShare.of(1 << 20)));
    }

    PartitionHost host() {
        return partitions;
    }

    public PartitionReplica replica() {
        return replica;
    }

    /** Returns when the replica leads. */
    public void open() throws IOException, InterruptedException {
        partitions.open(replica, peers);
        replica.group().elect();
        RaftTrio.await(() -> replica.group().isReadyLeader());
        replica.leads();
    }

    public void hibernate() throws IOException {
        partitions.hibernate(replica);
    }

    public void delete() throws IOException {
        partitions.delete(replica, false);
    }

    /** As if the process had ended: without a checkpoint of what was applied last. */
    public void stop() throws IOException {
        partitions.close(replica);
    }

    @Override
    public void close() throws IOException {
        raft.close();
        tables.close();
        readers.close();
        timer.shutdownNow();
    }
}
