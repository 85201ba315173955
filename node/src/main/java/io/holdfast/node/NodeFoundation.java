package io.holdfast.node;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.common.collect.Maps;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryKind;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.DirectMemory;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.gateway.GatewayPorts;
import io.holdfast.node.gateway.http.HttpServer;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.Greetings;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.InboundMemory;
import io.holdfast.node.request.UploadFiles;
import io.holdfast.node.response.ResponseBudget;
import io.holdfast.node.server.ApiServer;
import io.holdfast.node.server.ClusterThreads;
import io.holdfast.node.server.NodeOperations;
import io.holdfast.node.tier.NodeHome;
import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.node.tls.NodeTls;
import io.holdfast.node.upgrade.OlderNodes;
import io.holdfast.record.NativeLibraries;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a node that need no cluster: its data directory, threads, certificates and ports. Immutable after the constructor. */
final class NodeFoundation {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFoundation.class);

    final NodeConfig config;
    final Path data;
    final DataFormat format;
    final DiskSpace disk;
    final MetricRegistry registry = new MetricRegistry();
    final PrometheusRegistry figures = new PrometheusRegistry();
    final NodeThreads threads;
    final MemoryBudget memory;
    final ResponseBudget responses;
    final StateTables tables;
    final NodeIdentity identity;
    final NodeHome home;
    final Greetings greetings;
    /** Null if nothing is encrypted. */
    final @Nullable NodeTls tls;

    final NodeOperations nodeOperations;
    final ApiServer server;
    final GatewayPorts gatewayPorts;
    /** Null if the node has no HTTP port. */
    final @Nullable HttpServer http;

    final NodeChannels channels;
    final ProtocolPlugins protocols = ProtocolPlugins.onClassPath();

    /** @param notReady what the node waits for; empty if it is ready */
    NodeFoundation(NodeConfig config, String version, Steps steps, Supplier<String> notReady) throws IOException {
        this.config = config;
        protocols.checkPorts(config);
        data = config.dataDirectory().toAbsolutePath();
        tls = tls(config, steps);
        if (DataFormat.levelIn(data) < FeatureLevel.SERVED) {
            checkOtherNodes(); // before a file changes, so that the old version finds them as it has left them
        }
        DurableDirectory.createPrivate(data);
        steps.started("directory lock", DirectoryLock.take(data));
        format = DataFormat.check(data);
        disk = new DiskSpace(data, config.diskFreeBytesMin());
        threads = steps.started("threads", new NodeThreads());
        memory = new MemoryBudget(Runtime.getRuntime().maxMemory(), DirectMemory.max(), threads.requests);
        responses = new ResponseBudget(
                memory.share(MemoryUse.RESPONSES), threads.requests, Timer.of(threads.timer, threads.requests));
        MemoryGauges.register(figures, memory);
        LOG.info(
                "has {} MiB of heap and {} MiB of direct memory; its budget is {} MiB and {} MiB of them",
                Runtime.getRuntime().maxMemory() >> 20,
                DirectMemory.max() >> 20,
                memory.bytesMax(MemoryKind.HEAP) >> 20,
                memory.bytesMax(MemoryKind.DIRECT) >> 20);
        try (NativeFolder libraries = NativeFolder.of(data)) {
            NativeLibraries.loadAll(libraries.path());
            tables = steps.started("state tables", format.openTables(libraries.path()));
        }
        home = NodeHome.open(data, config.nodeAddress(), NodeIdentity.read(tables));
        identity = NodeIdentity.open(tables, configured(config, version));
        DataFolders.checkHaveOwner(data, identity);
        greetings = new Greetings(identity);
        nodeOperations = new NodeOperations(
                identity,
                greetings,
                threads.senders,
                config.copyBytesPerSecond(),
                config.advertised().gateways());
        UploadFiles uploads = new UploadFiles(data.resolve("uploads"), disk::spareBytes, threads.uploads);
        MemoryGauges.register(figures, uploads);
        InboundMemory inbound =
                InboundMemory.of(memory, config.limits().nodeBytesInFlightMax(), uploads, Timer.of(threads.timer));
        server = steps.started(
                "api",
                new ApiServer(
                        config,
                        threads.requests,
                        nodeOperations.service(),
                        new ClusterThreads(threads.pings, threads.cluster),
                        protocols.grpcPackages(),
                        tls,
                        inbound,
                        responses));
        gatewayPorts = new GatewayPorts(
                config,
                tls == null ? null : tls.forGateways(),
                server.userConnections(),
                server.registry(),
                server.sockets(),
                inbound,
                responses);
        http = config.httpPort() == 0
                ? null
                : steps.started(
                        "http",
                        new HttpServer(gatewayPorts, figures, registry, notReady, threads.scrapes, threads.requests));
        if (http != null) {
            server.passHttp1To(http::acceptFromGrpcPort);
        }
        channels = steps.started("channels", new NodeChannels(tls, identity::clusterId));
    }

    /** See {@link OlderNodes#check}. Needs only the settings and the certificates. */
    void checkOtherNodes() throws IOException {
        try (NodeChannels own = new NodeChannels(tls, () -> "")) {
            OlderNodes.check(
                    own,
                    Maps.filterKeys(config.initialNodes(), id -> id != config.nodeId()),
                    id -> HelloRequest.newBuilder().setToNodeId(id).build());
        }
    }

    private static NodeRow configured(NodeConfig config, String version) {
        return NodeRow.newBuilder()
                .setNodeId(config.nodeId())
                .setApiAddress(config.advertised().api())
                .setNodeAddress(config.nodeAddress())
                .setRaftAddress(config.raftAddress())
                .setRack(config.rack())
                .setVersion(version)
                .setFeatureLevel(FeatureLevel.KNOWN)
                .setKafkaAddress(config.advertised().kafka())
                .setAcceptsTls(config.security().certificates() != null)
                .build();
    }

    static @Nullable NodeTls tls(NodeConfig config, Steps steps) throws IOException {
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
        return steps.started("tls", new NodeTls(files, !config.security().isEnforced()));
    }

    /** Encrypts connections to other nodes as soon as the metadata say that all of them accept it. Does nothing without certificates. */
    void encryptWhenPossible(ClusterState state) {
        NodeTls certificates = tls;
        if (certificates != null) {
            certificates.useOnceAllNodesAccept(() -> acceptTls(state));
            registry.register("holdfast.certificate.expiry.seconds", (Gauge<Long>)
                    () -> certificates.expiry().getEpochSecond());
        }
    }

    private static boolean acceptTls(ClusterState state) {
        Collection<NodeRow> nodes = state.image().nodes().values();
        return !nodes.isEmpty() && nodes.stream().allMatch(NodeRow::getAcceptsTls);
    }
}
