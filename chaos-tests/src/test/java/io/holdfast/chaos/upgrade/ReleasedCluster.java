package io.holdfast.chaos.upgrade;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.holdfast.chaos.LogChecker;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.environment.ProcessEnvironment;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three processes that begin with a released version, and can each start with another one. */
final class ReleasedCluster implements AutoCloseable {
    final ProcessEnvironment environment;
    final LocalCluster nodes;

    ReleasedCluster(Path folder, Release release, String engine) throws IOException {
        environment = ProcessEnvironment.layOut(
                folder,
                3,
                List.of("partitions:", "  engine: " + engine),
                NodeArchive.SHORT_RUN,
                release.classPath(),
                0);
        nodes = environment.cluster();
        nodes.nodes()
                .forEach(node ->
                        node.setLauncher(List.of(), Map.of())); // a release refuses the ports of later protocols
    }

    /** Starts a node with the jars of a version, and does not wait for it. The archive of classes fits only the present version. */
    void start(LocalNode node, String classPath) throws IOException {
        List<String> options = new ArrayList<>(NodeArchive.SHORT_RUN);
        if (classPath.equals(NodeArchive.jars())) {
            options.addAll(NodeArchive.options());
        }
        nodes.setClassPath(classPath);
        nodes.setMoreJvmOptions(options);
        node.start();
    }

    /** Starts a stopped node, and waits until it has ended by itself. Returns what it has logged. */
    String startInVain(LocalNode node, String classPath) throws IOException {
        int logged = Files.readString(node.logFile()).length();
        start(node, classPath);
        RunningCluster.await("node " + node.id() + " to end", PATIENCE, () -> !node.isRunning());
        return Files.readString(node.logFile()).substring(logged);
    }

    void assertRefusesUnchanged(LocalNode node, String classPath, String... message) throws IOException {
        Map<Path, HashCode> before = hashes(node.dataDirectory());
        assertThat(startInVain(node, classPath)).contains(message);
        assertThat(hashes(node.dataDirectory())).isEqualTo(before);
    }

    private static Map<Path, HashCode> hashes(Path directory) throws IOException {
        Map<Path, HashCode> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, MoreFiles.asByteSource(file).hash(Hashing.sha256()));
            }
        }
        return hashes;
    }

    /** Checks the replicas of the running nodes. */
    void assertOnEachNode(HoldfastClient client, String topic, List<String> values) {
        List<Long> ends = client.topics().offsets(topic, Position.latest());
        for (LocalNode node :
                nodes.nodes().stream().filter(LocalNode::isRunning).toList()) {
            List<String> stored = new ArrayList<>();
            for (int partition = 0; partition < ends.size(); partition++) {
                LogChecker.read(client, node.address(), topic, partition, ends.get(partition))
                        .forEach(record -> stored.add(new String(record.value(), UTF_8)));
            }
            assertThat(stored.stream().sorted().toList())
                    .as("%s on node %d", topic, node.id())
                    .isEqualTo(values.stream().sorted().toList());
        }
    }

    @Override
    public void close() {
        nodes.kill();
    }
}
