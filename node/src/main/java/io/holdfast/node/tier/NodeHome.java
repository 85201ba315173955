package io.holdfast.node.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code node-home} of a data directory, by which a node notices that it runs on a copy. Each change is on disk at once. Any thread.
 *
 * <pre>
 * CLUSTER         the cluster in which the node may delete objects of the tier; empty if there is none yet
 * ADDRESS PATH    its node address and data directory at that time
 * TOKEN           the tokens of its last runs, one in each line
 * </pre>
 */
public final class NodeHome {
    private static final int TOKENS_MAX = 10;

    private final Path data;
    private final String present;
    private String clusterId = "";
    private String recorded = "";
    private final List<String> tokens = new ArrayList<>();

    private NodeHome(Path data, String nodeAddress) {
        this.data = data;
        this.present = place(nodeAddress);
    }

    /** @param lastStart from before this start has stored its addresses; null in a new directory */
    public static NodeHome open(Path data, String nodeAddress, @Nullable NodeIdentity lastStart) throws IOException {
        NodeHome home = new NodeHome(data.toAbsolutePath().normalize(), nodeAddress);
        if (Files.exists(home.file())) {
            home.load();
        } else if (lastStart == null) {
            home.store("", "");
        } else { // version 0.4 has written no such file
            home.store(lastStart.clusterId(), home.place(lastStart.self().getNodeAddress()));
        }
        return home;
    }

    private String place(String nodeAddress) {
        return nodeAddress + " " + data.toString().replaceAll("\\R", " ");
    }

    private Path file() {
        return data.resolve("node-home");
    }

    /** A damaged file names no home. */
    private void load() throws IOException {
        List<String> lines =
                new String(Files.readAllBytes(file()), UTF_8).lines().toList();
        if (lines.size() >= 2) {
            clusterId = lines.get(0);
            recorded = lines.get(1);
            tokens.addAll(lines.subList(2, lines.size()));
        }
    }

    /** Whether the node is where it was in this cluster. A recovery makes a new cluster, wherever it runs. */
    synchronized boolean isIn(String cluster) {
        return clusterId.equals(cluster) ? recorded.equals(present) : ClusterIds.isSuperseded(clusterId, cluster);
    }

    /** Makes the present address and directory the node's home. */
    synchronized void settle(String cluster) throws IOException {
        if (!clusterId.equals(cluster) || !recorded.equals(present)) {
            store(cluster, present);
        }
    }

    synchronized boolean hasToken(String token) {
        return tokens.contains(token);
    }

    synchronized void addToken(String token) throws IOException {
        tokens.remove(token);
        tokens.add(token);
        tokens.subList(0, Math.max(0, tokens.size() - TOKENS_MAX)).clear();
        store(clusterId, recorded);
    }

    private void store(String cluster, String place) throws IOException {
        List<String> lines = new ArrayList<>(List.of(cluster, place));
        lines.addAll(tokens);
        Path written = Files.write(
                data.resolve("node-home.new"),
                lines,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        Files.move(written, file(), StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(data);
        clusterId = cluster;
        recorded = place;
    }
}
