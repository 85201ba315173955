package io.holdfast.chaos;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.storage.log.MemoryFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A cluster whose nodes run in the JVM of the test. It starts within a second or two, but its nodes cannot be killed, paused
 * or measured apart from the test.
 */
public final class EmbeddedCluster extends RunningCluster {
    /** With this much free memory, the nodes keep their data there. Tests of the API would wait for the disk for nothing. */
    private static final long MEMORY_BYTES_MIN = 3L << 30;

    private final List<Node> nodes = new ArrayList<>();
    private final LocalCluster layout;
    private final List<String> settings;

    private EmbeddedCluster(LocalCluster layout, List<String> settings) {
        super(layout);
        this.layout = layout;
        this.settings = settings;
    }

    /** @param extraYaml lines for each node's configuration */
    public static EmbeddedCluster start(int nodes, List<String> extraYaml) throws IOException {
        return start(nodes, extraYaml, List.of(), false);
    }

    /** @param settings each {@code key=value}, for all nodes */
    public static EmbeddedCluster startWith(int nodes, List<String> settings) throws IOException {
        return start(nodes, List.of(), settings, false);
    }

    /** Encrypts connections and checks users. {@link #connect} connects as the administrator. */
    public static EmbeddedCluster startSecured(int nodes, List<String> settings) throws IOException {
        return start(nodes, List.of(), settings, true);
    }

    private static EmbeddedCluster start(int nodes, List<String> extraYaml, List<String> settings, boolean secured)
            throws IOException {
        List<String> yaml = new ArrayList<>(extraYaml);
        yaml.addAll(List.of("shutdown:", "  timeout: 0s")); // all nodes stop at once, so no other node can take over
        if (yaml.stream().noneMatch(line -> line.contains("journal-size"))) {
            yaml.add("partitions.journal-size: 64MiB"); // the files may be in memory
        }
        LocalCluster layout =
                LocalCluster.createOnFreePorts(MemoryFolders.create("holdfast-test-", MEMORY_BYTES_MIN), nodes, yaml);
        if (secured) {
            layout.secure(false);
        }
        EmbeddedCluster cluster = new EmbeddedCluster(layout, settings);
        List<String> first = new ArrayList<>(settings);
        first.add(ConfigSource.NEW_CLUSTER);
        List<CompletableFuture<Node>> starting = layout.nodes().stream()
                .map(node -> CompletableFuture.supplyAsync(() -> start(node, first), task -> new Thread(task).start()))
                .toList();
        try {
            for (CompletableFuture<Node> node : starting) {
                cluster.nodes.add(node.join());
            }
            TestCluster.await(
                    "all nodes to be ready",
                    PATIENCE,
                    () -> cluster.nodes.stream().allMatch(Node::isReady));
            return cluster;
        } catch (CompletionException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static Node start(LocalNode node, List<String> settings) {
        Path config = node.folder().resolve("holdfast.yaml");
        try {
            return Node.start(ConfigSource.load(config, System.getenv(), settings), "test", reason -> {
                throw new AssertionError("node " + node.id() + " gives up: " + reason);
            });
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    /** Encrypts the connections of nodes that start from now on: see {@link LocalCluster#secure}. */
    void secure(boolean acceptsPlaintext) throws IOException {
        layout.secure(acceptsPlaintext);
    }

    /** Stops a node as an operator would, and starts it again. */
    public void restart(int nodeId) {
        stop(nodeId);
        start(nodeId);
    }

    /** Stops a node as an operator would. Has no effect if it is stopped already. */
    public void stop(int nodeId) {
        nodes.get(nodeId - 1).close();
    }

    public void start(int nodeId) {
        nodes.set(nodeId - 1, start(layout.node(nodeId), settings));
    }

    @Override
    boolean isRunning(int nodeId) {
        return true;
    }

    @Override
    void stopNodes() {
        nodes.parallelStream().forEach(Node::close);
    }
}
