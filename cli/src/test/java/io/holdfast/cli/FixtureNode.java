package io.holdfast.cli;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A running node with the jars that the property {@code holdfast.jars} names. Its files become the fixtures of its feature level. */
final class FixtureNode implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String CLASS_PATH = System.getProperty("holdfast.jars") + "/*";

    final HoldfastClient client;
    final int level;
    private final Path folder;
    private final LocalCluster cluster;
    private final LocalNode node;

    FixtureNode(Path parent, Map<String, String> variables, String... settings) throws IOException {
        folder = Files.createTempDirectory(parent, "fixture");
        cluster = LocalCluster.createOnFreePorts(folder.resolve("cluster"), 1, List.of(settings));
        cluster.setClassPath(CLASS_PATH);
        node = cluster.node(1);
        try {
            start(variables);
            client = HoldfastClient.connect(node.address());
            level = client.cluster().describe().featureLevel();
        } catch (IOException | RuntimeException e) {
            cluster.kill();
            throw e;
        }
    }

    String host() {
        return node.host();
    }

    String address() {
        return node.address();
    }

    Path data() {
        return node.dataDirectory();
    }

    void start(Map<String, String> variables) throws IOException {
        node.setLauncher(List.of(), variables);
        start();
    }

    void start() throws IOException {
        cluster.start(PATIENCE);
    }

    /** On Ratis, this writes checkpoints. */
    void stop() {
        node.stop(PATIENCE);
    }

    void restart() throws IOException {
        stop();
        start();
    }

    /** Restarts the node with certificates, and returns those of its administrator. It still accepts {@link #client}. */
    Path secure() throws IOException {
        stop();
        Path administrator = Objects.requireNonNull(cluster.secure(true).administrator());
        start();
        return administrator;
    }

    void kill() {
        node.kill();
    }

    LocalNode addPeer() throws IOException {
        LocalNode peer = cluster.addOnFreePorts();
        start();
        return peer;
    }

    /** Kills the node if it runs, and keeps its data directory. */
    void keep(String name) throws IOException {
        kill();
        keepFolder(data(), name);
    }

    void keepFolder(Path tree, String name) throws IOException {
        zip(tree, Path.of("src/test/resources/level-" + level, name + ".zip"));
    }

    void keepBackup(String name, String... options) throws IOException, InterruptedException {
        Path backup = folder.resolve("backup");
        runBackup("create", backup, options);
        keepFolder(backup, name);
    }

    void keepWithBackup(String name) throws IOException, InterruptedException {
        keepBackup(name + "-backup");
        keep("ratis-" + name);
    }

    void runBackup(String action, Path backup, String... options) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path log = folder.resolve("backup.log");
        List<String> words = new ArrayList<>(List.of(java, "-cp", CLASS_PATH, Main.class.getName()));
        words.addAll(List.of("backup", action, backup.toString(), "-a", address()));
        words.addAll(List.of(options));
        Process command = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (command.waitFor() != 0) {
            throw new IOException(Files.readString(log));
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } finally {
            cluster.kill();
        }
    }

    /** Leaves out native libraries, and the text logs of RocksDB, which describe the machine. */
    private static void zip(Path tree, Path archive) throws IOException {
        Files.createDirectories(archive.getParent());
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive));
                Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted().skip(1).toList()) {
                String name = tree.relativize(file).toString();
                if (Files.isDirectory(file)) {
                    out.putNextEntry(entry(name + "/"));
                } else if (!name.matches("state/LOG.*|.*\\.so")) {
                    out.putNextEntry(entry(name));
                    Files.copy(file, out);
                }
            }
        }
    }

    /** Its time is the date of the fixture. The format has no time zone. */
    private static ZipEntry entry(String name) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(LocalDateTime.now(ZoneOffset.UTC));
        return entry;
    }
}
