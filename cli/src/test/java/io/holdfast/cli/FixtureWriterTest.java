package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.local.LocalCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.Engine;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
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
    private static final Map<String, String> MQTT = Map.of("HOLDFAST_LISTEN_MQTT_PORT", String.valueOf(MqttWire.PORT));

    @TempDir
    Path folder;

    private FixtureNode start(String... settings) throws IOException {
        return start(Map.of(), settings);
    }

    private FixtureNode start(Map<String, String> variables, String... settings) throws IOException {
        return new FixtureNode(folder, variables, settings);
    }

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
        try (FixtureNode node = start()) {
            if (node.level == 2) {
                new StoredQuorumQueue(node.client).declare();
                node.stop();
                node.keep("ratis-quorum");
            }
        }
    }

    /** A journal with entries whose records are only in segments. No checkpoint has them. */
    @Test
    void writeLargeEntries() throws Exception {
        try (FixtureNode node = start("partitions:", "  engine: shared")) {
            StoredLargeEntries.write(node.client);
            if (node.level >= 3) {
                new StoredQuorumQueue(node.client).write();
            }
            if (node.level >= 2) {
                node.keep("shared-large");
            }
        }
    }

    /**
     * The journal of Ratis, with small and large entries that no checkpoint has. Each later start begins a file that says where the
     * log ends. In a version that obeys {@code raft.journal}, the first start writes Ratis' files, and the second moves their entries.
     */
    @Test
    void writeRaftJournal() throws Exception {
        try (FixtureNode node = start(
                Map.of("HOLDFAST_RAFT_JOURNAL", "false"),
                "partitions.hibernate-after: 0s",
                "raft.checkpoint-interval: 1h")) {
            StoredLargeEntries.write(node.client);
            for (int restart = 0; restart < 2; restart++) {
                node.kill();
                node.start(Map.of("HOLDFAST_RAFT_JOURNAL", "true"));
                StoredLargeEntries.append(node.client);
            }
            node.keep("ratis-journal");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeMirrors(String engine) throws Exception {
        try (FixtureNode node = start("partitions:", "  engine: " + engine)) {
            if (node.level >= 3) {
                new StoredMirrors(node.client).write("checkpoint");
                node.restart();
                new StoredMirrors(node.client).write("log");
                node.keep(engine + "-mirrors");
            }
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
        try (FixtureNode node = start()) {
            new StoredArchivedIds(node.client, "repaired").write();
            node.stop();
            Files.write(node.data().resolve("state/flushed"), new byte[] {1, 2, 3});
            CommandRun.output("node", "repair", node.data().toString(), "--yes");
            try (Stream<Path> files = Files.list(node.data())) {
                LocalCluster.deleteTree(files.filter(file -> file.toString().contains("set-aside-"))
                        .findAny()
                        .orElseThrow());
            }
            node.start();
            assertThat(node.client.transactions().list()).isNotEmpty();
            node.stop();
            node.keep("ratis-repaired");
        }
    }

    private interface Step {
        void write(HoldfastClient client, String host) throws Exception;
    }

    private void writeAroundACheckpoint(String engine, String name, Step first, Step second) throws Exception {
        try (FixtureNode node =
                start(variables("2s"), "partitions.engine: " + engine, "partitions.hibernate-after: 0s")) {
            first.write(node.client, node.host());
            Thread.sleep(10_000); // the shared engine writes checkpoints at their interval, but not at a stop
            node.stop();
            node.start(variables("1h"));
            second.write(node.client, node.host());
            if (engine.equals("ratis")) {
                node.keepBackup(name + "-backup");
            }
            node.keep(engine + "-" + name);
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
        try (FixtureNode node = start(settings)) {
            if (node.level >= 3) {
                writer.accept(node.client, "checkpoint");
                node.restart();
                writer.accept(node.client, "log");
                node.keepWithBackup(name);
            }
        }
    }

    @Test
    void writeLetters() throws Exception {
        try (FixtureNode node = start()) {
            if (node.level >= 3) {
                StoredLetters letters = new StoredLetters(node.client);
                letters.writeFirst();
                new StoredBackupHolds(node.client).writeFirst();
                node.restart();
                letters.writeSecond();
                new StoredBackupHolds(node.client).writeSecond();
                node.keep("ratis-letters");
            }
        }
    }

    /** Declarations in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeDeclarations() throws Exception {
        try (FixtureNode node = start()) {
            if (node.level >= 2) {
                StoredDeclarations declarations = new StoredDeclarations(node.level, node.client);
                declarations.writeFirst();
                node.restart();
                declarations.writeSecond();
                node.keepWithBackup("declared");
            }
        }
    }

    @Test
    void writeCopies() throws Exception {
        try (FixtureNode node = start(MQTT)) {
            if (node.level >= 4) {
                new StoredCopies(node.client, node.host()).write("checkpoint");
                node.restart();
                new StoredCopies(node.client, node.host()).write("log");
                node.keep("ratis-copies");
            }
        }
    }

    @Test
    void writePreparedRecordsAndLocks() throws Exception {
        try (FixtureNode node = start(Map.of("HOLDFAST_LISTEN_ROCKETMQ_PORT", String.valueOf(StoredLocks.PORT)))) {
            if (node.level >= 4) {
                new StoredPrepared(node.client, "checkpoint").write();
                new StoredLocks(node.host(), "checkpoint", 0).write();
                node.restart();
                new StoredPrepared(node.client, "log").write();
                new StoredLocks(node.host(), "log", 0).write();
                node.keepWithBackup("prepared");
            }
        }
    }

    /** Sessions and retained messages in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeSessions() throws Exception {
        try (FixtureNode node = start(MQTT)) {
            if (node.level >= 2) {
                StoredSessions sessions = new StoredSessions(node.client, node.host());
                new StoredDeniedSubscription(node.level, node.client, node.host()).write();
                sessions.writeFirst();
                new StoredSubscriptionPages(node.level, node.client, node.host()).write();
                new StoredFormerHomes(node.level, node.client, node.host()).write();
                node.restart();
                sessions.writeSecond();
                node.keepWithBackup("sessions");
            }
        }
    }

    /** The settings and snapshots of groups, and Pub/Sub's projects, in a checkpoint and in the log after it, and their backup. */
    @Test
    void writeSubscriptions() throws Exception {
        try (FixtureNode node = start("push:", "  allowed-hosts: " + StoredGroupSettings.PUSH_HOST);
                StoredProjects projects = new StoredProjects(node.address())) {
            if (node.level >= 2) {
                StoredGroupSettings groups = new StoredGroupSettings(node.client);
                groups.writeFirst();
                projects.writeFirst();
                node.restart();
                groups.writeSecond();
                projects.writeSecond();
                if (node.level >= 3) {
                    projects.writeLateAcknowledgement(node.client);
                }
                node.keepWithBackup("subscriptions");
            }
        }
    }

    /** What the relay to bound queues has not finished, from level 3 on. */
    @Test
    void writeRelay() throws Exception {
        try (FixtureNode node = start()) {
            if (node.level >= 3) {
                StoredRelay relay = new StoredRelay(node.client);
                relay.writeFirst();
                node.restart();
                relay.writeSecond();
                relay.replaceSubjects();
                node.keepWithBackup("relay");
            }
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
        try (FixtureNode node = start("partitions.engine: " + engine)) {
            if (node.level >= 4) {
                StoredRelayDrains ended = new StoredRelayDrains(node.client, "ended");
                ended.write();
                ended.assertEachArrivesOnce();
                ended.assertNothingElseArrives();
                node.runBackup("restore", FixturesTest.unzip(folder, 4, "drains-backup"));
                if (engine.equals("ratis")) {
                    node.stop();
                }
                node.keep(engine + "-restored-drains");
            }
        }
    }

    @Test
    void writeSchemas() throws Exception {
        writeTopics("schemas", (client, name) -> new StoredSchemas(client).write(name));
    }

    /** A partition that was recovered, from level 3 on. */
    @Test
    void writeRecovery() throws Exception {
        try (FixtureNode node = start()) {
            if (node.level >= 3) {
                LocalNode lost = node.addPeer();
                StoredRecovery recovery = new StoredRecovery(node.client);
                recovery.writeBeforeTheLoss();
                lost.kill();
                recovery.recover();
                node.keep("ratis-recovery");
            }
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
        try (FixtureNode node = start(Map.of("HOLDFAST_LISTEN_KAFKA_PORT", "9092"), settings.toArray(String[]::new))) {
            if (end.equals("moved") && node.level < 2) {
                return;
            }
            StoredState state = new StoredState(node.level, node.client, node.host() + ":9092");
            state.write();
            if (name.equals("ratis-stopped")) {
                node.keepBackup("backup");
            }
            if (end.equals("moved")) {
                state.moveTo(Engine.SHARED);
            }
            if (node.level >= 2) {
                state.transactions().assertOpen();
            }
            if (end.equals("stopped")) {
                node.stop();
            }
            node.keep(name);
        }
    }
}
