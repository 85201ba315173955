package io.holdfast.node;

import io.holdfast.consensus.Timer;
import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionComponents;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionHost.PartitionSettings;
import io.holdfast.consensus.partition.PayloadReaders;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.RecordCache;
import io.holdfast.consensus.raft.ClosedLog;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.ratis.RatisMember;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.journal.RatisJournal;
import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.consensus.tier.ObjectCache;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.consumer.ImageTopics;
import io.holdfast.node.health.DiskWatch;
import io.holdfast.node.metadata.ClusterFormation;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.EngineMove;
import io.holdfast.node.placement.EngineMover;
import io.holdfast.node.placement.HandOvers;
import io.holdfast.node.placement.ReplicaReconciler;
import io.holdfast.node.queue.ImagePolicies;
import io.holdfast.node.queue.ParentGates;
import io.holdfast.node.replica.GroupHosts;
import io.holdfast.node.replica.Hibernation;
import io.holdfast.node.replica.KnownCommits;
import io.holdfast.node.replica.LocalReplicas;
import io.holdfast.node.replica.ReplicaRecoveries;
import io.holdfast.node.replica.ReplicaSeals;
import io.holdfast.node.replica.RoomRules;
import io.holdfast.node.tier.TierStores;
import io.holdfast.node.upgrade.UnmigratedNodes;
import io.holdfast.record.WallClock;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.JournalSettings;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The Raft groups of a node: its replica of the metadata, and its replicas of partitions. Immutable after the constructor. */
final class NodeGroups {

    final NodeMetadata metadata;
    final ParentGates gates;
    final ImagePolicies policies;
    final PartitionHost partitions;
    final TierStores tier;
    final ObjectCache objects;
    final LocalReplicas replicas;
    private final GroupEvents events;
    private final RatisHost raft;
    private final SharedEngine sharedEngine;
    final ReplicaRecoveries recoveries;
    /** Not started yet. */
    final ReplicaReconciler reconciler;
    /** Not started yet. */
    final EngineMove engineMove;
    /** Completes when the partitions that were active before the start are open again. */
    final CompletableFuture<Void> opened;

    /**
     * Opens the metadata group, and begins to open partitions. If the data directory is new or has a lower feature level than a node serves, it
     * first waits for the cluster, because partitions write files that older versions would misread.
     */
    NodeGroups(
            NodeFoundation base,
            ClusterFormation.Outcome formation,
            ClusterState state,
            Steps steps,
            Consumer<String> onFatal)
            throws IOException, InterruptedException {
        NodeConfig config = base.config;
        NodeThreads threads = base.threads;
        NodeRow self = base.identity.self();
        PayloadReaders payloadReaders =
                steps.started("payload readers", new PayloadReaders(config.payloadReaderThreads()));
        TransportTls raftTls = base.tls == null ? null : base.tls.forRaft();
        boolean hasChangedEngine = formation.formation().getHasChangedEngine();
        RoomRules room = new RoomRules(state, System::nanoTime);
        steps.started("disk reporter", new DiskReporter(base, state, room));
        events = new GroupEvents(state, threads, room, onFatal);
        raft = new RatisHost(
                MetadataImage.peer(self),
                state.clusterId(),
                config.bindHost(),
                config.raftPort(),
                base.data.resolve(DataFolders.RAFT),
                config.raft(),
                hasChangedEngine || state.formedWith() == PartitionEngine.PARTITION_ENGINE_RATIS,
                raftTls,
                base.memory,
                new RatisJournal.Setup(
                        JournalSettings.ofSize(config.journalBytes(), config.journalRetention()),
                        events::onJournalFailure));
        steps.started("raft", raft);
        UnmigratedNodes unmigrated = new UnmigratedNodes(state, base.greetings);
        Consumer<Channel> onSocket = socket -> {
            base.server.sockets().add(socket);
            unmigrated.guard(socket);
        };
        Predicate<String> isRefused = peer -> base.identity.isRemoved(peer) || unmigrated.has(peer);
        raft.onSocket(onSocket);
        raft.refuse(isRefused);
        sharedEngine = steps.started(
                "shared engine",
                new SharedEngine(base, state, raft, raftTls, onSocket, isRefused, events::onJournalFailure));
        NodeMetadata migrated =
                base.format.supports(FeatureLevel.SERVED) ? null : migrate(base, formation, state, steps);
        // Before the metadata group, whose elections would fill the log if a damaged journal ends the start.
        GroupHosts hosts =
                new GroupHosts(raft, sharedEngine, state.formedWith(), hasChangedEngine, base.identity.replicas());
        metadata = migrated != null ? migrated : new NodeMetadata(base, formation, state, raft, events, steps);

        gates = new ParentGates(state);
        policies = new ImagePolicies(state, gates);
        tier = steps.started("store of the tier", new TierStores(state));
        objects = steps.started(
                "reads of the tier",
                new ObjectCache(tier::current, base.memory.share(MemoryUse.TIER_READS), threads.timer));
        partitions = new PartitionHost(
                base.data.resolve(DataFolders.PARTITIONS),
                base.tables,
                payloadReaders,
                metadata.checkpoints,
                events,
                threads.receivers,
                state::apiAddress,
                WallClock::millis,
                threads.timer,
                components(base, state, policies, objects),
                new PartitionSettings(
                        config.segmentBytesMax(),
                        Math.min(1 << 20, config.limits().batchBytesMax()),
                        config.limits().partitionBytesInFlightMax(),
                        base.memory
                                .share(MemoryUse.PROPOSALS)
                                .limitTo(config.limits().nodeBytesInFlightMax())));
        Hibernation hibernation = new Hibernation(
                activator -> new LocalReplicas(hosts, partitions, base.identity, state, config.openMax(), activator),
                state,
                base.channels,
                threads.openers,
                threads.timer,
                config.hibernateAfter());
        events.deliverTo(hibernation);
        replicas = hibernation.replicas();
        steps.started("replicas", replicas::stop);
        MetadataClient metadataClient = metadata.client;
        reconciler = new ReplicaReconciler(
                hibernation,
                metadata.replica,
                metadataClient,
                self,
                state,
                config,
                threads.openers,
                threads.deleters,
                threads.reconciler);
        ReplicaSeals seals = new ReplicaSeals(hibernation.replicas(), hosts, partitions, base.identity, state);
        engineMove = new EngineMove(
                new EngineMover(
                        state,
                        metadata.replica.group()::isReadyLeader,
                        (command, patience) -> metadataClient
                                .submit(command, patience)
                                .thenCompose(reply -> metadataClient.applied(reply.getIndex(), patience)),
                        System::nanoTime),
                new HandOvers(seals, state, metadataClient, base.channels, threads.movers),
                hosts,
                base.identity,
                state,
                threads.reconciler);
        recoveries = new ReplicaRecoveries(hibernation.replicas(), hosts, partitions, base.identity, state);
        steps.started("memory checks", new MemoryChecks(state, base.memory.state(), threads.memory));
        hibernation.restore();
        steps.started(
                "known commits",
                new KnownCommits(base.data.resolve("commits"), state, metadata.replica, replicas.witnesses()));
        if (migrated == null) {
            raft.start();
            metadata.follow(steps);
        }
        base.nodeOperations.serve(hibernation, engineMove.handOvers());
        opened = hibernation.openAgain(threads.starters);
    }

    private NodeMetadata migrate(
            NodeFoundation base, ClusterFormation.Outcome formation, ClusterState state, Steps steps)
            throws IOException, InterruptedException {
        base.checkOtherNodes(); // they may have started meanwhile
        NodeRow self = base.identity.self();
        boolean isNew = base.identity.replica(GroupId.METADATA) == null;
        NodeMetadata early = new NodeMetadata(base, formation, state, raft, events, steps);
        raft.start();
        early.follow(steps);
        early.register(isNew ? self : UnmigratedNodes.rowOf(self));
        early.migrate();
        return early;
    }

    /** Call it before the node touches its files. The metadata group needs Ratis with either engine. */
    static void checkRatis() {
        try {
            RatisMember.resolveAll();
        } catch (IllegalStateException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /** What the watch of the disks needs besides the replicas. */
    DiskWatch.Groups forDiskWatch() {
        return new DiskWatch.Groups(
                metadata.replica.group(), raft::checkFlushes, raft::setGraceMs, events::onStandAside);
    }

    /** The journals of both engines. */
    JournalHealth journals() {
        JournalHealth ofRatis = raft.journalHealth();
        return sharedEngine.journal().map(ofRatis::and).orElse(ofRatis);
    }

    /** The Raft log of the metadata group in the data directory of a stopped node. */
    static ClosedLog metadataLog(Path data) {
        return RatisHost.metadataLog(data.resolve(DataFolders.RAFT));
    }

    /**
     * Checks the Raft log, the vote and the members of the metadata group in the data directory of a stopped node.
     *
     * @param checkpointIndex -1 if there is no checkpoint
     */
    static void verifyMetadata(Path data, long checkpointIndex) throws IOException {
        RaftFolder.verify(metadataFolder(data), checkpointIndex);
    }

    static Path metadataFolder(Path data) {
        return RaftFolder.of(data.resolve(DataFolders.RAFT), GroupId.METADATA);
    }

    private static PartitionComponents components(
            NodeFoundation base, ClusterState state, ImagePolicies policies, ObjectCache objects) {
        NodeThreads threads = base.threads;
        return new PartitionComponents(
                new QueueResources(
                        policies,
                        new RecordCache(base.memory.share(MemoryUse.RECORD_CACHE)),
                        base.memory.share(MemoryUse.KEY_INDEX),
                        threads.requests,
                        Timer.of(threads.timer)),
                new ConsumerGroupResources(
                        new ImageTopics(state), threads.requests, base.config.groupsPerShard(), base.memory.state()),
                new ScheduleResources(
                        threads.requests,
                        WallClock::millis,
                        base.registry.histogram("holdfast.schedule.lateness.millis")::update),
                objects,
                topicId -> state.image().topicIncludingDeleted(topicId));
    }
}
