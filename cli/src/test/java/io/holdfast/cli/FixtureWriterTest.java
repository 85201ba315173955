package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.Engine;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Has a version write {@link StoredState}, and keeps its files as the fixtures of its feature level. The property {@code holdfast.jars} names
 * the folder with the jars of that version: see docs/HACKING.md.
 */
@EnabledIfSystemProperty(named = "holdfast.jars", matches = ".+")
@Tag("tool")
class FixtureWriterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String classPath = System.getProperty("holdfast.jars") + "/*";

    @TempDir
    Path folder;

    @Test
    void write() throws Exception {
        for (String engine : List.of("ratis", "shared")) {
            write(engine, "stopped");
            write(engine, "killed");
        }
    }

    /** For the version of level 2, which gives a quorum queue the rules of a classic one. */
    @Test
    void writeQuorumQueue() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("quorum"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                if (client.cluster().describe().featureLevel() == 2) {
                    new StoredQuorumQueue(client).declare();
                    node.stop(PATIENCE);
                    zip(node.dataDirectory(), Path.of("src/test/resources/level-2/ratis-quorum.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    /** A journal with entries whose records are only in segments. No checkpoint has them. */
    @Test
    void writeLargeEntries() throws Exception {
        LocalCluster cluster =
                LocalCluster.createOnFreePorts(folder.resolve("large"), 1, List.of("partitions:", "  engine: shared"));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                StoredLargeEntries.write(client);
                int level = client.cluster().describe().featureLevel();
                if (level >= 3) {
                    new StoredQuorumQueue(client).write();
                }
                node.kill();
                if (level >= 2) {
                    zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, "shared-large.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    /**
     * The journal of Ratis, with small and large entries that no checkpoint has. Each later start begins a file that says where the
     * log ends. In a version that obeys {@code raft.journal}, the first start writes Ratis' files, and the second moves their entries.
     */
    @Test
    void writeRaftJournal() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(
                folder.resolve("journal"),
                1,
                List.of("partitions.hibernate-after: 0s", "raft.checkpoint-interval: 1h"));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            int level = 0;
            for (int start = 0; start < 3; start++) {
                node.setLauncher(List.of(), Map.of("HOLDFAST_RAFT_JOURNAL", String.valueOf(start > 0)));
                cluster.start(PATIENCE);
                try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                    level = client.cluster().describe().featureLevel();
                    if (start == 0) {
                        StoredLargeEntries.write(client);
                    } else {
                        StoredLargeEntries.append(client);
                    }
                }
                node.kill();
            }
            zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, "ratis-journal.zip"));
        } finally {
            cluster.kill();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeMirrors(String engine) throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(
                folder.resolve("mirrors"), 1, List.of("partitions:", "  engine: " + engine));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 3) {
                    new StoredMirrors(client).write("checkpoint");
                    node.stop(PATIENCE);
                    cluster.start(PATIENCE);
                    new StoredMirrors(client).write("log");
                    node.kill();
                    zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, engine + "-mirrors.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    /** Several features in one node. Only the jars of the latest release write this one: the others can be from any commit of their level. */
    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeReleased(String engine) throws Exception {
        writeAroundACheckpoint(
                engine,
                "released",
                (client, host) -> {
                    release(client, host).writeFirst();
                    new StoredLevel4(client, host).writeFirst();
                },
                (client, host) -> {
                    new StoredLevel4(client, host).writeSecond();
                    release(client, host).writeSecond();
                });
    }

    private static StoredRelease release(HoldfastClient client, String host) {
        return new StoredRelease(new StoredState(client.cluster().describe().featureLevel(), client, host + ":9092"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeLevel5(String engine) throws Exception {
        writeAroundACheckpoint(
                engine,
                "additions",
                (client, host) -> new StoredLevel5(client, host + ":9092").writeFirst(),
                (client, host) -> new StoredLevel5(client, host + ":9092").writeSecond());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeTier(String engine) throws Exception {
        writeAroundACheckpoint(
                engine,
                "tier",
                (client, host) -> new StoredTier(client).write("checkpoint"),
                (client, host) -> new StoredTier(client).write("log"));
        LocalCluster.deleteTree(StoredTier.PLACE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeDeletions(String engine) throws Exception {
        writeAroundACheckpoint(
                engine,
                "deletions",
                (client, host) -> new StoredDeletions(client, "checkpoint").write(),
                (client, host) -> new StoredDeletions(client, "log").write());
    }

    /** The repair recovers each partition, also the shard with archived transactional ids. */
    @Test
    void writeRepaired() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("repaired"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                new StoredArchivedIds(client, "repaired").write();
                node.stop(PATIENCE);
                Path flushed = node.dataDirectory().resolve("state/flushed");
                Files.write(flushed, new byte[] {1, 2, 3});
                CommandRun.output("node", "repair", node.dataDirectory().toString(), "--yes");
                try (Stream<Path> files = Files.list(node.dataDirectory())) {
                    LocalCluster.deleteTree(files.filter(file -> file.toString().contains("set-aside-"))
                            .findAny()
                            .orElseThrow());
                }
                cluster.start(PATIENCE);
                assertThat(client.transactions().list()).isNotEmpty();
                node.stop(PATIENCE);
                zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, "ratis-repaired.zip"));
            }
        } finally {
            cluster.kill();
        }
    }

    private interface Step {
        void write(HoldfastClient client, String host) throws Exception;
    }

    private void writeAroundACheckpoint(String engine, String name, Step first, Step second) throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(
                folder.resolve(name), 1, List.of("partitions.engine: " + engine, "partitions.hibernate-after: 0s"));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        node.setLauncher(List.of(), variables("2s"));
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                first.write(client, node.host());
                Thread.sleep(10_000); // the shared engine writes checkpoints at their interval, but not at a stop
                node.stop(PATIENCE);
                node.setLauncher(List.of(), variables("1h"));
                cluster.start(PATIENCE);
                second.write(client, node.host());
                Path fixtures = Path.of("src/test/resources/level-" + level);
                if (engine.equals("ratis")) {
                    zip(backUp(node), fixtures.resolve(name + "-backup.zip"));
                }
                node.kill();
                zip(node.dataDirectory(), fixtures.resolve(engine + "-" + name + ".zip"));
            }
        } finally {
            cluster.kill();
        }
    }

    private static Map<String, String> variables(String checkpointInterval) {
        Map<String, String> variables = new HashMap<>(StoredLevel4.PORTS);
        variables.put("HOLDFAST_LISTEN_KAFKA_PORT", "9092");
        variables.put("HOLDFAST_STORAGE_TIER_OBJECT_SIZE", "1KiB");
        variables.put("HOLDFAST_RAFT_CHECKPOINT_INTERVAL", checkpointInterval);
        return variables;
    }

    @Test
    void writeStreams() throws Exception {
        writeTopics("streams", (client, topic) -> new StoredStreams(client).write(topic));
    }

    @Test
    void writeUncommitted() throws Exception {
        writeTopics("uncommitted", (client, topic) -> new StoredUncommitted(client).write(topic));
    }

    @Test
    void writeNumbers() throws Exception {
        writeTopics("numbers", (client, topic) -> new StoredNumbers(client, topic).write());
    }

    @Test
    void writeCopiedNumbers() throws Exception {
        writeTopics("copied-numbers", (client, topic) -> new StoredCopiedNumbers(client, topic).write());
    }

    @Test
    void writeExclusions() throws Exception {
        writeTopics(
                "exclusions", (client, topic) -> new StoredExclusions(client, topic).write(), StoredExclusions.SETTING);
    }

    @Test
    void writeSelections() throws Exception {
        writeTopics("selections", (client, topic) -> new StoredSelections(client).write(topic));
    }

    @Test
    void writeRetainedShards() throws Exception {
        writeTopics(
                "retained",
                (client, prefix) -> new StoredRetainedShards(client).write(prefix),
                StoredRetainedShards.SETTING);
    }

    private void writeTopics(String name, BiConsumer<HoldfastClient, String> writer, String... settings)
            throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve(name), 1, List.of(settings));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 3) {
                    writer.accept(client, "checkpoint");
                    node.stop(PATIENCE);
                    cluster.start(PATIENCE);
                    writer.accept(client, "log");
                    keepWithBackup(node, level, name);
                }
            }
        } finally {
            cluster.kill();
        }
    }

    @Test
    void writeLetters() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("letters"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level < 3) {
                    return;
                }
                StoredLetters letters = new StoredLetters(client);
                letters.writeFirst();
                new StoredBackupHolds(client).writeFirst();
                node.stop(PATIENCE);
                cluster.start(PATIENCE);
                letters.writeSecond();
                new StoredBackupHolds(client).writeSecond();
                node.kill();
                zip(
                        node.dataDirectory(),
                        Files.createDirectories(Path.of("src/test/resources/level-" + level))
                                .resolve("ratis-letters.zip"));
            }
        } finally {
            cluster.kill();
        }
    }

    /** Declarations in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeDeclarations() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("declared"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level < 2) {
                    return;
                }
                StoredDeclarations declarations = new StoredDeclarations(level, client);
                declarations.writeFirst();
                node.stop(PATIENCE);
                cluster.start(PATIENCE);
                declarations.writeSecond();
                keepWithBackup(node, level, "declared");
            }
        } finally {
            cluster.kill();
        }
    }

    @Test
    void writeCopies() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("copies"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        node.setLauncher(List.of(), Map.of("HOLDFAST_LISTEN_MQTT_PORT", String.valueOf(MqttWire.PORT)));
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 4) {
                    new StoredCopies(client, node.host()).write("checkpoint");
                    node.stop(PATIENCE);
                    cluster.start(PATIENCE);
                    new StoredCopies(client, node.host()).write("log");
                    node.kill();
                    zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, "ratis-copies.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    @Test
    void writePreparedRecordsAndLocks() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("prepared"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        node.setLauncher(List.of(), Map.of("HOLDFAST_LISTEN_ROCKETMQ_PORT", String.valueOf(StoredLocks.PORT)));
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 4) {
                    new StoredPrepared(client, "checkpoint").write();
                    new StoredLocks(node.host(), "checkpoint", 0).write();
                    node.stop(PATIENCE);
                    cluster.start(PATIENCE);
                    new StoredPrepared(client, "log").write();
                    new StoredLocks(node.host(), "log", 0).write();
                    keepWithBackup(node, level, "prepared");
                }
            }
        } finally {
            cluster.kill();
        }
    }

    /** Sessions and retained messages in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeSessions() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("sessions"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        node.setLauncher(List.of(), Map.of("HOLDFAST_LISTEN_MQTT_PORT", String.valueOf(MqttWire.PORT)));
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level < 2) {
                    return;
                }
                StoredSessions sessions = new StoredSessions(client, node.host());
                new StoredDeniedSubscription(level, client, node.host()).write();
                sessions.writeFirst();
                new StoredSubscriptionPages(level, client, node.host()).write();
                new StoredFormerHomes(level, client, node.host()).write();
                node.stop(PATIENCE);
                cluster.start(PATIENCE);
                sessions.writeSecond();
                keepWithBackup(node, level, "sessions");
            }
        } finally {
            cluster.kill();
        }
    }

    /** The settings and snapshots of groups, and Pub/Sub's projects, in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeSubscriptions() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(
                folder.resolve("subscriptions"),
                1,
                List.of("push:", "  allowed-hosts: " + StoredGroupSettings.PUSH_HOST));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address());
                    StoredProjects projects = new StoredProjects(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level < 2) {
                    return;
                }
                StoredGroupSettings groups = new StoredGroupSettings(client);
                groups.writeFirst();
                projects.writeFirst();
                node.stop(PATIENCE);
                cluster.start(PATIENCE);
                groups.writeSecond();
                projects.writeSecond();
                if (level >= 3) {
                    projects.writeLateAcknowledgement(client);
                }
                keepWithBackup(node, level, "subscriptions");
            }
        } finally {
            cluster.kill();
        }
    }

    private void keepWithBackup(LocalNode node, int level, String name) throws IOException, InterruptedException {
        Path fixtures = Path.of("src/test/resources/level-" + level);
        zip(backUp(node), fixtures.resolve(name + "-backup.zip"));
        node.kill();
        zip(node.dataDirectory(), fixtures.resolve("ratis-" + name + ".zip"));
    }

    /** What the relay to bound queues has not finished, from level 3 on. */
    @Test
    void writeRelay() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("relay"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 3) {
                    StoredRelay relay = new StoredRelay(client);
                    relay.writeFirst();
                    node.stop(PATIENCE);
                    cluster.start(PATIENCE);
                    relay.writeSecond();
                    relay.replaceSubjects();
                    keepWithBackup(node, level, "relay");
                }
            }
        } finally {
            cluster.kill();
        }
    }

    /** Deleted topics and removed bindings that stay for the relay. */
    @Test
    void writeRelayDrains() throws Exception {
        writeTopics("drains", (client, prefix) -> new StoredRelayDrains(client, prefix).write());
    }

    /** The same after a restore of their backup: in a checkpoint on Ratis, and in the log on the shared engine. An earlier drain has ended. */
    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeRestoredRelayDrains(String engine) throws Exception {
        LocalCluster cluster =
                LocalCluster.createOnFreePorts(folder.resolve("restored"), 1, List.of("partitions.engine: " + engine));
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 4) {
                    StoredRelayDrains ended = new StoredRelayDrains(client, "ended");
                    ended.write();
                    ended.assertEachArrivesOnce();
                    ended.assertNothingElseArrives();
                    runBackup("restore", FixturesTest.unzip(folder, 4, "drains-backup"), node);
                    if (engine.equals("ratis")) {
                        node.stop(PATIENCE);
                    }
                    node.kill();
                    zip(
                            node.dataDirectory(),
                            Path.of("src/test/resources/level-" + level, engine + "-restored-drains.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    @Test
    void writeSchemas() throws Exception {
        writeTopics("schemas", (client, name) -> new StoredSchemas(client).write(name));
    }

    /** A partition that was recovered, from level 3 on. */
    @Test
    void writeRecovery() throws Exception {
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve("recovery"), 1, List.of());
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (level >= 3) {
                    LocalNode lost = cluster.addOnFreePorts();
                    cluster.start(PATIENCE);
                    StoredRecovery recovery = new StoredRecovery(client);
                    recovery.writeBeforeTheLoss();
                    lost.kill();
                    recovery.recover();
                    node.kill();
                    zip(node.dataDirectory(), Path.of("src/test/resources/level-" + level, "ratis-recovery.zip"));
                }
            }
        } finally {
            cluster.kill();
        }
    }

    @Test
    void writeMoved() throws Exception {
        write("ratis", "moved");
    }

    /** A node with two journals is killed. */
    @Test
    void writeLoops() throws Exception {
        write("shared", "loops");
    }

    private void write(String engine, String end) throws Exception {
        String name = engine + "-" + end;
        List<String> settings = new ArrayList<>(List.of("partitions:", "  engine: " + engine));
        if (end.equals("loops")) {
            settings.add("  loops: 2");
        }
        LocalCluster cluster = LocalCluster.createOnFreePorts(folder.resolve(name), 1, settings);
        cluster.setClassPath(classPath);
        LocalNode node = cluster.node(1);
        node.setLauncher(List.of(), Map.of("HOLDFAST_LISTEN_KAFKA_PORT", "9092"));
        try {
            cluster.start(PATIENCE);
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                int level = client.cluster().describe().featureLevel();
                if (end.equals("moved") && level < 2) {
                    return;
                }
                StoredState state = new StoredState(level, client, node.host() + ":9092");
                state.write();
                Path fixtures = Path.of("src/test/resources/level-" + level);
                if (name.equals("ratis-stopped")) {
                    zip(backUp(node), fixtures.resolve("backup.zip"));
                }
                if (end.equals("moved")) {
                    state.moveTo(Engine.SHARED);
                }
                if (level >= 2) {
                    state.transactions().assertOpen();
                }
                if (end.equals("stopped")) {
                    node.stop(PATIENCE);
                }
                node.kill();
                zip(node.dataDirectory(), fixtures.resolve(name + ".zip"));
            }
        } finally {
            cluster.kill();
        }
    }

    private Path backUp(LocalNode node) throws IOException, InterruptedException {
        Path backup = folder.resolve("backup");
        runBackup("create", backup, node);
        return backup;
    }

    private void runBackup(String action, Path backup, LocalNode node) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process command = new ProcessBuilder(
                        java,
                        "-cp",
                        classPath,
                        Main.class.getName(),
                        "backup",
                        action,
                        backup.toString(),
                        "-a",
                        node.address())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("backup.log").toFile())
                .start();
        if (command.waitFor() != 0) {
            throw new IOException(Files.readString(folder.resolve("backup.log")));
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
