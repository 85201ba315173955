package io.holdfast.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.consumer.ConsumerGroupResources;
import io.holdfast.consensus.engine.SharedHost;
import io.holdfast.consensus.engine.member.Timing;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.partition.PartitionComponents;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionHost.PartitionSettings;
import io.holdfast.consensus.partition.PayloadReaders;
import io.holdfast.consensus.queue.QueueResources;
import io.holdfast.consensus.queue.RecordCache;
import io.holdfast.consensus.raft.GroupHost;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.consensus.ratis.transport.TransportTls;
import io.holdfast.consensus.schedule.ScheduleResources;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.PartitionEngine;
import io.holdfast.node.admin.AdminServices;
import io.holdfast.node.compaction.Compactor;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.consumer.ConsumerGroupProgress;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.consumer.ImageTopics;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.http.HttpServer;
import io.holdfast.node.gateway.kafka.KafkaServer;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.metadata.ClusterFormation;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.metadata.MetadataFollower;
import io.holdfast.node.metadata.MetadataOpening;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.metadata.NodeRegistration;
import io.holdfast.node.monitor.MonitorServices;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.peer.RemoteCheckpoints;
import io.holdfast.node.placement.ReplicaReconciler;
import io.holdfast.node.queue.GroupFigures;
import io.holdfast.node.queue.ImagePolicies;
import io.holdfast.node.queue.ParentGates;
import io.holdfast.node.queue.QueueServices;
import io.holdfast.node.replica.Hibernation;
import io.holdfast.node.replica.LocalReplicas;
import io.holdfast.node.replica.PeerWatch;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.NodeMetrics;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.schedule.ScheduleServices;
import io.holdfast.node.scrub.ScrubServices;
import io.holdfast.node.security.UserOperations;
import io.holdfast.node.server.ApiServer;
import io.holdfast.node.server.NodeOperations;
import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.node.tls.NodeTls;
import io.holdfast.storage.journal.JournalSettings;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. {@link #start} starts its parts in the order of their dependencies. {@link #close} transfers leadership and stops them in
 * reverse order.
 */
public final class Node implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** Memory for decoded records of queue groups. */
    private static final long RECORD_CACHE_BYTES = 64 << 20;

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    private final NodeConfig config;
    private final Consumer<String> onFatal;
    private final Steps steps = new Steps();
    private volatile String notReady = "the node is starting";
    /** Transfers the leaderships of this node; does nothing before the node can lead. */
    private volatile Runnable drain = () -> {};

    private Node(NodeConfig config, Consumer<String> onFatal) {
        this.config = config;
        this.onFatal = onFatal;
    }

    /**
     * Starts a node, and returns when it is ready. Blocks until the cluster is found or formed.
     *
     * @param version shown to other nodes and operators
     * @param onFatal is called when the process must stop at once; possibly several times, on any thread
     */
    public static Node start(NodeConfig config, String version, Consumer<String> onFatal)
            throws IOException, InterruptedException {
        Node node = new Node(config, onFatal);
        boolean started = false;
        try {
            node.startParts(version);
            started = true;
            return node;
        } finally {
            if (!started) {
                node.steps.stopAll();
            }
        }
    }

    private void startParts(String version) throws IOException, InterruptedException {
        Path data = config.dataDirectory().toAbsolutePath();
        DurableDirectory.createPrivate(data);
        steps.started("directory lock", DirectoryLock.take(data));
        DataFormat.check(data);
        DiskSpace disk = new DiskSpace(data, config.diskFreeBytesMin());
        MetricRegistry registry = new MetricRegistry();
        NodeThreads threads = steps.started("threads", new NodeThreads());
        StateTables tables =
                steps.started("state tables", StateTables.open(data.resolve("state"), data.resolve("native")));
        NodeIdentity identity = NodeIdentity.open(tables, configured(version));
        PrometheusRegistry figures = new PrometheusRegistry();
        NodeTls tls = tls();
        NodeOperations nodeOperations =
                new NodeOperations(identity.self(), threads.senders, config.copyBytesPerSecond());
        RequestMemory requestMemory = new RequestMemory(config.limits().nodeBytesInFlightMax());
        ApiServer server = steps.started(
                "api", new ApiServer(config, threads.requests, nodeOperations.service(), tls, requestMemory));
        HttpServer http = config.httpPort() == 0
                ? null
                : steps.started(
                        "http",
                        new HttpServer(
                                config,
                                tls == null || tls.acceptsPlaintext() ? null : tls.forGateways(),
                                figures,
                                registry,
                                server.userConnections(),
                                requestMemory,
                                () -> notReady,
                                threads.requests));
        NodeChannels channels = steps.started("channels", new NodeChannels(tls));

        notReady = "waiting for the other nodes of cluster.initial-nodes";
        ClusterFormation.Outcome formation =
                new ClusterFormation(identity, config.initialNodes(), config.partitionEngine(), channels).run();
        ClusterState state = new ClusterState(formation.formation().getClusterId(), config.nodeId());
        state.watch(() -> stopIfTooOld(state));
        if (tls != null) {
            tls.useOnceAllNodesAccept(() -> acceptTls(state));
            registry.register("holdfast.certificate.expiry.seconds", (Gauge<Long>)
                    () -> tls.expiry().getEpochSecond());
        }

        notReady = "opening the metadata group";
        PayloadReaders payloadReaders =
                steps.started("payload readers", new PayloadReaders(config.payloadReaderThreads()));
        TransportTls raftTls = tls == null ? null : tls.forRaft();
        boolean isShared = config.partitionEngine() == PartitionEngine.PARTITION_ENGINE_SHARED;
        RatisHost raft = new RatisHost(
                MetadataImage.peer(identity.self()),
                config.bindHost(),
                config.raftPort(),
                data.resolve("raft"),
                config.raft(),
                !isShared,
                raftTls);
        steps.started("raft", raft);
        GroupEvents events = new GroupEvents(state, threads, onFatal);
        RemoteCheckpoints checkpoints = new RemoteCheckpoints(channels, node -> nodeAddress(state, node));
        MetadataReplica metadata = new MetadataOpening(raft, identity, formation)
                .open(
                        tables,
                        checkpoints,
                        events,
                        threads.blocking,
                        threads.requests,
                        image -> threads.timer.execute(() -> state.publish(image)));
        nodeOperations.joined(formation.formation(), metadata, state);

        ParentGates gates = new ParentGates(state);
        GroupHost engine = isShared ? sharedGroups(data, identity.self(), raft, raftTls) : raft;
        PartitionHost partitions = new PartitionHost(
                engine,
                data.resolve("partitions"),
                tables,
                payloadReaders,
                checkpoints,
                events,
                threads.blocking,
                state::apiAddress,
                System::currentTimeMillis,
                threads.timer,
                new PartitionComponents(
                        new QueueResources(
                                new ImagePolicies(state, gates),
                                new RecordCache(RECORD_CACHE_BYTES),
                                threads.requests,
                                Timer.of(threads.timer)),
                        new ConsumerGroupResources(new ImageTopics(state), threads.requests),
                        new ScheduleResources(
                                threads.requests,
                                System::currentTimeMillis,
                                registry.histogram("holdfast.schedule.lateness.millis")::update)),
                new PartitionSettings(
                        config.segmentBytesMax(),
                        Math.min(1 << 20, config.limits().batchBytesMax()),
                        config.limits().partitionBytesInFlightMax(),
                        config.limits().nodeBytesInFlightMax()));
        Hibernation hibernation = new Hibernation(
                activator -> new LocalReplicas(
                        engine,
                        partitions,
                        identity,
                        state,
                        isShared ? Integer.MAX_VALUE : config.openMax(),
                        activator),
                state,
                channels,
                threads.openers,
                threads.timer,
                isShared ? Duration.ZERO : config.hibernateAfter());
        events.deliverTo(hibernation);
        MetadataFollower follower = new MetadataFollower(
                metadata,
                config.initialNodes().keySet(),
                node -> nodeAddress(state, node),
                channels,
                threads.requests,
                threads.timer);
        MetadataClient metadataClient = new MetadataClient(metadata, follower, state, channels, threads.timer);
        ReplicaReconciler reconciler = new ReplicaReconciler(
                hibernation,
                metadata,
                metadataClient,
                identity.self(),
                state,
                config,
                threads.openers,
                threads.reconciler);
        hibernation.restore();
        raft.start();
        nodeOperations.serve(hibernation);
        CompletableFuture<Void> opened = hibernation.openAgain();
        follower.start();
        steps.started("metadata follower", follower);

        notReady = "registering with the metadata leader";
        new NodeRegistration(identity.self(), config.initialNodes(), channels, metadata, state)
                .run(formation.founder());
        catchUp(metadataClient, state);

        NodeSecurity security =
                steps.started("security", new NodeSecurity(config, state, tls, metadataClient, threads));
        security.protect(server);
        GatewayOperations operations = new GatewayOperations(security.guard());
        NodeMetrics metrics = new NodeMetrics(registry);
        NodeGauges.register(registry, state, partitions, disk, server);
        NodeContext node = new NodeContext(
                config,
                state,
                metadataClient,
                security.access(),
                new Headers(state),
                new Forwarder(state, channels, threads.timer, metrics),
                metrics,
                security.guard()
                        .around(new MetadataRefresh(state, metadataClient, threads.requests)
                                .around(operations.remembering(server))),
                threads.requests,
                threads.timer);
        LogServices log = new LogServices(node, disk::isNearlyFull);
        AdminServices.add(node, log.appends(), metadata, channels, disk);
        UserOperations.add(node);
        ConsumerGroupProgress consumers = new ConsumerGroupProgress(node);
        steps.started("queue groups", new QueueServices(node, log, gates, consumers));
        GroupFigures backlogs = steps.started("metrics of groups", new GroupFigures(node, consumers));
        figures.register(backlogs);
        ConsumerGroupServices consumerGroups = steps.started("consumer groups", new ConsumerGroupServices(node));
        steps.started("schedules", new ScheduleServices(node, log.appends(), System::currentTimeMillis));
        steps.started("scrub", new ScrubServices(node, identity));
        steps.started("compaction", new Compactor(state, config, registry));
        steps.started("metric history", new MonitorServices(node, backlogs));
        if (config.kafkaPort() > 0) {
            steps.started(
                    "kafka",
                    new KafkaServer(
                            node,
                            operations,
                            consumerGroups,
                            security.authenticator(),
                            server.userConnections(),
                            requestMemory,
                            tls == null ? null : tls.forGateways()));
        }
        if (http != null) {
            http.serve(node, operations, security.authenticator(), security.sessions());
        }
        reconciler.start();
        steps.started("reconciler", reconciler);
        steps.started(
                "peer watch",
                new PeerWatch(
                        identity.self(),
                        state,
                        metadata,
                        channels,
                        threads.blocking,
                        threads.timer,
                        () -> onFatal.accept(NodeRegistration.REMOVED)));
        server.setServing(true);
        drain = () -> {
            log.drain();
            server.setServing(false);
            List<ReplicatedGroup> groups = new ArrayList<>();
            state.replicas().values().forEach(replica -> groups.add(replica.group()));
            groups.add(metadata.group());
            LeadershipTransfer.run(config.nodeId(), groups, config.shutdownTimeout());
        };
        notReady = "opening the partitions that were active before";
        opened.join();
        notReady = "";
        LOG.info("node {} serves on {}", config.nodeId(), config.apiAddress());
    }

    /** The engine that runs all partitions of this node in one loop. It uses the port of Ratis. */
    private SharedHost sharedGroups(Path data, NodeRow self, RatisHost raft, @Nullable TransportTls tls)
            throws IOException {
        SharedHost shared = steps.started(
                "shared engine",
                new SharedHost(
                        MetadataImage.peer(self),
                        data.resolve("journal"),
                        JournalSettings.ofSize(config.journalBytes()),
                        Timing.of(
                                config.raft().electionTimeoutMin(),
                                config.raft().electionTimeoutMax()),
                        (channel, host, port) -> {
                            if (tls != null) {
                                tls.onOpened(channel, InetSocketAddress.createUnresolved(host, port));
                            }
                        },
                        failure -> onFatal.accept("the journal of the partitions failed: " + failure.getMessage()
                                + ". It is unknown which data reached the disk, so this process stops. The other"
                                + " replicas have everything that was acknowledged")));
        raft.serve(SharedHost.preamble(), shared::accept);
        return shared;
    }

    private @Nullable NodeTls tls() throws IOException {
        Path certificates = config.security().certificates();
        if (certificates == null) {
            return null;
        }
        CertificateFiles files;
        try {
            files = CertificateFiles.find(certificates, config.host());
        } catch (IllegalArgumentException e) {
            throw new ConfigException("security.certificates: " + e.getMessage());
        }
        return steps.started("tls", new NodeTls(files, config.security().acceptsPlaintext()));
    }

    private static boolean acceptTls(ClusterState state) {
        Collection<NodeRow> nodes = state.image().nodes().values();
        return !nodes.isEmpty() && nodes.stream().allMatch(NodeRow::getAcceptsTls);
    }

    /**
     * Waits for the current metadata, because a topic may have been deleted and created again while the node was down. If the metadata
     * group has no leader, for example because the whole cluster starts, the node starts with the metadata it has.
     */
    private static void catchUp(MetadataClient metadata, ClusterState state) throws InterruptedException {
        try {
            state.publish(metadata.current(CATCH_UP_TIMEOUT).get());
        } catch (ExecutionException e) {
            LOG.info("the node starts with the metadata it had: {}", String.valueOf(e.getMessage()));
        }
    }

    private NodeRow configured(String version) {
        return NodeRow.newBuilder()
                .setNodeId(config.nodeId())
                .setApiAddress(config.apiAddress())
                .setNodeAddress(config.nodeAddress())
                .setRaftAddress(config.raftAddress())
                .setRack(config.rack())
                .setVersion(version)
                .setFeatureLevel(FeatureLevel.KNOWN)
                .setKafkaAddress(config.kafkaAddress())
                .setAcceptsTls(config.security().certificates() != null)
                .build();
    }

    /** Stops the node if the cluster uses formats that this version does not understand. */
    private void stopIfTooOld(ClusterState state) {
        int level = state.image().clusterNodes().featureLevel();
        if (level > FeatureLevel.KNOWN) {
            onFatal.accept(FeatureLevel.tooOld(config.nodeId(), FeatureLevel.KNOWN, level));
        }
    }

    /** The address from the metadata. Before the node has metadata, the one from the configuration. */
    private String nodeAddress(ClusterState state, int node) {
        String known = state.nodeAddress(node);
        return known.isEmpty() ? config.initialNodes().getOrDefault(node, "") : known;
    }

    /** The address of the API. */
    public String address() {
        return config.apiAddress();
    }

    @Override
    public void close() {
        notReady = "the node is stopping";
        drain.run();
        steps.stopAll();
        LOG.info("node {} has stopped", config.nodeId());
    }
}
