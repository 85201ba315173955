package io.holdfast.chaos;

import com.rabbitmq.client.AMQP;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A cluster of processes, for tests that pause nodes, limit their heap, or need their log or exit. */
public final class TestCluster extends RunningCluster {
    public static final int MANAGEMENT_PORT = 15672;

    /** Few entries between checkpoints, so that tests often meet checkpoints, purges and copies of partitions. */
    public static final List<String> SMALL_LOGS = List.of(
            "partitions.journal-size: 256KiB",
            "raft:",
            "  checkpoint-entries: 200",
            "  log-segment-size: 16KiB",
            "  log-entries-kept: 50");

    /** JVM options of the nodes. Empty: the same as in production. */
    private static final String NODE_JVM =
            System.getProperty("holdfast.node-jvm", String.join(" ", NodeArchive.SHORT_RUN));

    private final LocalCluster cluster;

    private TestCluster(LocalCluster cluster) {
        super(cluster);
        this.cluster = cluster;
    }

    /** @param extraYaml further lines of each node's configuration */
    public static TestCluster start(int nodes, List<String> extraYaml) throws IOException {
        return start(nodes, extraYaml, Map.of(), List.of());
    }

    /**
     * Starts one node that serves all protocols, and has default settings otherwise.
     *
     * @param jvmOptions override the usual ones
     */
    public static TestCluster startWithAllPorts(int nodes, List<String> jvmOptions) throws IOException {
        List<String> ports = Stream.of(
                        AMQP,
                        STOMP,
                        MQTT,
                        NATS,
                        OPENWIRE,
                        NSQ,
                        NSQ_HTTP,
                        ROCKETMQ,
                        PULSAR,
                        PULSAR_HTTP,
                        SCHEMA,
                        "listen.rabbitmq-http-port=" + MANAGEMENT_PORT)
                .map(setting -> setting.replace("=", ": "))
                .toList();
        // The file of a local node has Kafka's port already.
        return start(nodes, ports, Map.of("HOLDFAST_LISTEN_KAFKA_PORT", Integer.toString(KAFKA_PORT)), jvmOptions);
    }

    private static TestCluster start(
            int nodes, List<String> extraYaml, Map<String, String> environment, List<String> jvmOptions)
            throws IOException {
        Path folder = Files.createTempDirectory("holdfast-test-");
        TestCluster started = new TestCluster(LocalCluster.createOnFreePorts(folder, nodes, extraYaml));
        List<String> jvm = new ArrayList<>(
                NODE_JVM.isBlank() ? List.of() : List.of(NODE_JVM.trim().split("\\s+")));
        jvm.addAll(NodeArchive.options());
        jvm.addAll(jvmOptions);
        started.cluster.setClassPath(NodeArchive.nodeClassPath());
        started.cluster.setMoreJvmOptions(jvm);
        started.cluster.nodes().forEach(node -> node.setLauncher(List.of(), environment));
        boolean up = false;
        try {
            started.cluster.start(PATIENCE);
            up = true;
            return started;
        } finally {
            if (!up) {
                started.close();
            }
        }
    }

    public LocalCluster processes() {
        return cluster;
    }

    public LocalNode node(int id) {
        return cluster.node(id);
    }

    /** Suspends the process of a node. {@link #goOn} resumes it. */
    public void freeze(int nodeId) throws IOException, InterruptedException {
        signal(nodeId, "STOP");
    }

    public void goOn(int nodeId) throws IOException, InterruptedException {
        signal(nodeId, "CONT");
    }

    private void signal(int nodeId, String signal) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder(
                        "kill", "-" + signal, Long.toString(node(nodeId).pid()))
                .start();
        if (!kill.waitFor(30, TimeUnit.SECONDS) || kill.exitValue() != 0) {
            throw new IOException("node " + nodeId + " could not be sent " + signal);
        }
    }

    /** Adds a node, which joins the cluster. */
    public LocalNode add() throws IOException {
        LocalNode node = cluster.addOnFreePorts();
        node.start();
        node.awaitReady(PATIENCE);
        return node;
    }

    /** Kills a node and deletes its data. */
    public void wipe(int nodeId) throws IOException {
        node(nodeId).kill();
        LocalCluster.deleteTree(node(nodeId).dataDirectory());
        cluster.introduce(nodeId);
    }

    /** Starts all nodes that do not run, and waits until all nodes serve. They may still catch up. */
    public void startAll() throws IOException {
        for (LocalNode node : cluster.nodes()) {
            if (!node.isRunning()) {
                node.start();
            }
        }
        for (LocalNode node : cluster.nodes()) {
            node.awaitServing(PATIENCE);
        }
    }

    /** Starts a node, and waits until it serves. It may still catch up, or lack a majority. */
    public void restart(int nodeId) throws IOException {
        cluster.node(nodeId).start();
        cluster.node(nodeId).awaitServing(PATIENCE);
    }

    @Override
    boolean isRunning(int nodeId) {
        return node(nodeId).isRunning();
    }

    @Override
    void stopNodes() {
        cluster.kill();
    }
}
