package io.holdfast.chaos;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.node.Node;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.storage.log.MemoryFolders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A cluster whose nodes run in the JVM of the test. It starts within a second or two. Its nodes can be stopped and killed, but not paused
 * or measured apart from the test.
 */
public final class EmbeddedCluster extends RunningCluster {
    /** With this much free memory, the nodes keep their data there. Tests of the API would wait for the disk for nothing. */
    private static final long MEMORY_BYTES_MIN = 3L << 30;

    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final Set<Integer> killed = ConcurrentHashMap.newKeySet();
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

    /** Like {@link #restart}, with one more setting until the next start. */
    public void restartWith(int nodeId, String setting) {
        stop(nodeId);
        List<String> all = new ArrayList<>(settings);
        all.add(setting);
        nodes.set(nodeId - 1, start(layout.node(nodeId), all));
    }

    /** Stops a node as an operator would. Has no effect if it is stopped already. */
    public void stop(int nodeId) {
        nodes.get(nodeId - 1).close();
    }

    /**
     * Kills nodes at the same time, and leaves their files as {@code kill -9} does. Each node first loses its connections, so its files have
     * all that it has acknowledged. Has no effect on a node that is killed already.
     */
    public void kill(int... nodeIds) {
        atOnce(IntStream.of(nodeIds).boxed().filter(killed::add).toList(), nodeId -> {
            FolderImage files = new FolderImage(dataDirectory(nodeId));
            nodes.get(nodeId - 1).halt(files::take);
            files.restore();
        });
    }

    /** Kills a node and deletes its data. */
    public void wipe(int nodeId) {
        kill(nodeId);
        LocalCluster.deleteTree(dataDirectory(nodeId));
    }

    /** Starts a node, and waits until it serves. It may still catch up, or lack a majority. */
    public void start(int nodeId) {
        nodes.set(nodeId - 1, start(layout.node(nodeId), settings));
        killed.remove(nodeId);
    }

    /** Starts all killed nodes at the same time, and waits until they serve. They may still catch up. */
    public void startKilled() {
        atOnce(List.copyOf(killed), this::start);
    }

    private static void atOnce(List<Integer> nodeIds, IntConsumer action) {
        CompletableFuture.allOf(nodeIds.stream()
                        .map(id ->
                                CompletableFuture.runAsync(() -> action.accept(id), task -> new Thread(task).start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Adds a node, and waits until it has joined the cluster. */
    public void add() throws IOException {
        nodes.add(start(layout.addOnFreePorts(), settings));
        awaitReady(nodes.size());
    }

    /** Waits until a node has caught up. */
    public void awaitReady(int nodeId) {
        await("node " + nodeId + " to be ready", PATIENCE, nodes.get(nodeId - 1)::isReady);
    }

    /** A node's replica of the first partition of a topic. */
    PartitionReplica replica(int nodeId, String topic) {
        ClusterState state = state(nodeId);
        return state.requireReplica(state.group(topic, 0));
    }

    ClusterState state(int nodeId) {
        return nodes.get(nodeId - 1).state();
    }

    /** Only a kill counts, not a {@link #stop}. */
    @Override
    boolean isRunning(int nodeId) {
        return !killed.contains(nodeId);
    }

    @Override
    void stopNodes() {
        nodes.parallelStream().forEach(Node::close);
    }
}
