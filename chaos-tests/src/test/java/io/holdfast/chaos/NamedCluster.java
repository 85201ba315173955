package io.holdfast.chaos;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Three secured nodes in this JVM that know each other by name. The JVM needs {@link #HOSTS_PROPERTY} from its start. */
public final class NamedCluster extends RunningCluster {
    /** Names the file that Java reads instead of asking DNS. The cluster writes it. */
    public static final String HOSTS_PROPERTY = "jdk.net.hosts.file";

    private final LocalCluster layout;
    private final List<String> settings;
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();

    private NamedCluster(LocalCluster layout, List<String> settings) {
        super(layout);
        this.layout = layout;
        this.settings = settings;
    }

    /** Starts no node. Each setting is {@code key=value} */
    public static NamedCluster create(Path folder, List<String> settings) throws IOException {
        LocalCluster layout = LocalCluster.createOnFreePorts(folder, 3, List.of());
        CertificateAuthority authority =
                CertificateAuthority.open(layout.secure(false).certificates());
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (LocalNode node : layout.nodes()) {
            authority.createNode("node-" + node.id(), List.of(node.host()), Duration.ofDays(365));
            hosts.add(node.host() + " node-" + node.id());
        }
        Files.write(Path.of(System.getProperty(HOSTS_PROPERTY)), hosts);
        return new NamedCluster(layout, settings);
    }

    /** Waits until these nodes are ready. */
    public void start(int... nodeIds) {
        IntStream.of(nodeIds)
                .mapToObj(id -> CompletableFuture.runAsync(
                        () -> nodes.put(id, startNode(id)), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        await("all nodes to be ready", PATIENCE, () -> nodes.values().stream().allMatch(Node::isReady));
    }

    private Node startNode(int id) {
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(
                "node.host=node-" + id,
                "cluster.initial-nodes=1@node-1:7403,2@node-2:7403,3@node-3:7403",
                "shutdown.timeout=0s",
                "partitions.journal-size=64MiB",
                ConfigSource.NEW_CLUSTER));
        Path config = layout.node(id).folder().resolve("holdfast.yaml");
        try {
            return Node.start(ConfigSource.load(config, System.getenv(), all), "test", reason -> {
                throw new AssertionError("node " + id + " gives up: " + reason);
            });
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The node passes on no leadership. */
    public void stop(int nodeId) {
        nodes.remove(nodeId).close();
    }

    @Override
    boolean isRunning(int nodeId) {
        return nodes.containsKey(nodeId);
    }

    @Override
    void stopNodes() {
        nodes.values().parallelStream().forEach(Node::close);
    }
}
