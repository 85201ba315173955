package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.backup.FakeBucket;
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

    private static final Map<String, String> AWS = Map.of(
            "AWS_ACCESS_KEY_ID", "made-up",
            "AWS_SECRET_ACCESS_KEY", "made-up",
            "AWS_REGION", "eu-north-1",
            "AWS_EC2_METADATA_DISABLED", "true");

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

    /** The journal of Ratis, with small and large entries that no checkpoint has. Each later start begins a file that says where the log ends. */
    @Test
    void writeRaftJournal() throws Exception {
        try (FixtureNode node = start("partitions.hibernate-after: 0s", "raft.checkpoint-interval: 1h")) {
            StoredLargeEntries.write(node.client);
            for (int restart = 0; restart < 2; restart++) {
                node.kill();
                node.start();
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

    /**
     * What the levels 1 to 4 store, in one node. Only the jars of a release write this one. Use an idle machine: the locks of RocketMQ end
     * if the node runs for a minute after its restart.
     */
    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeReleased(String engine) throws Exception {
        try (FixtureNode node = startWithCheckpoints(engine)) {
            release(node).writeFirst();
            new StoredLevel4(node.client, node.host()).writeFirst();
            restartAfterTheLastCheckpoint(node);
            new StoredLevel4(node.client, node.host()).writeSecond();
            release(node).writeSecond();
            keep(node, engine, "released");
        }
    }

    private static StoredRelease release(FixtureNode node) {
        return new StoredRelease(new StoredState(node.level, node.client, node.host() + ":9092"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeLevel5(String engine) throws Exception {
        try (TierFolder _ = new TierFolder();
                FixtureNode node = startWithCheckpoints(engine)) {
            StoredLevel5 level5 = new StoredLevel5(node.client, node.host());
            level5.writeFirst();
            restartAfterTheLastCheckpoint(node);
            level5.writeSecond();
            keep(node, engine, "additions");
            StoredTier.unblock();
            node.keepFolder(TierFolder.PATH, engine + "-objects");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void writeLevel6(String engine) throws Exception {
        try (FixtureNode node = startWithCheckpoints(engine)) {
            writeLevel6(node, "checkpoint");
            restartAfterTheLastCheckpoint(node);
            writeLevel6(node, "log");
            keep(node, engine, "additions");
        }
    }

    private void writeLevel6(FixtureNode node, String place) throws IOException, InterruptedException {
        StoredLevel6 level6 = new StoredLevel6(node.client, place);
        level6.write();
        node.runBackup("create", folder.resolve(place));
        node.runBackup("restore", folder.resolve(place), level6.restoredTopic());
    }

    /** The commands that follow deletions in the tier, and an adoption. The fixture does not have the remaining objects. */
    @Test
    void writeSweptTier() throws Exception {
        try (TierFolder _ = new TierFolder();
                FixtureNode node = start(
                        variables("1h"),
                        "partitions.engine: shared",
                        "partitions.hibernate-after: 0s",
                        "storage.tier-delete-after: 1s")) {
            node.client.tier().set(Files.createDirectory(TierFolder.PATH).toString(), "");
            node.client.tier().adopt();
            new StoredTier(node.client, "swept").writeSwept();
            node.keep("shared-swept");
        }
    }

    @Test
    void writeSecrets() throws Exception {
        try (FixtureNode node = start()) {
            StoredSecrets.write(node.client);
            node.keepBackup(
                    "secrets-backup",
                    "--secrets",
                    "--key-file=" + StoredSecrets.keyFile(folder),
                    "--certificates=" + node.secure());
        }
    }

    /** The repair recovers each partition, also the shard with archived transactional ids. Then the cluster adopts its empty bucket. */
    @Test
    void writeRepaired() throws Exception {
        try (FakeBucket bucket = new FakeBucket();
                FixtureNode node = start(AWS)) {
            node.client.tier().set("s3://b/tier", bucket.endpoint().toString());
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
            assertThat(node.client.tier().status().awaitsAdoption()).isTrue();
            node.client.tier().adopt();
            node.stop();
            node.keep("ratis-repaired");
        }
    }

    private FixtureNode startWithCheckpoints(String engine) throws IOException {
        return start(variables("2s"), "partitions.engine: " + engine, "partitions.hibernate-after: 0s");
    }

    private static void restartAfterTheLastCheckpoint(FixtureNode node) throws IOException, InterruptedException {
        Thread.sleep(10_000); // the shared engine writes checkpoints at their interval, but not at a stop
        node.stop();
        node.start(variables("1h"));
    }

    /** A backup does not depend on the engine. */
    private static void keep(FixtureNode node, String engine, String name) throws IOException, InterruptedException {
        if (engine.equals("ratis")) {
            node.keepBackup(name + "-backup");
        }
        node.keep(engine + "-" + name);
    }

    private static Map<String, String> variables(String checkpointInterval) {
        Map<String, String> variables = new HashMap<>(StoredLevel4.PORTS);
        variables.put("HOLDFAST_LISTEN_KAFKA_PORT", "9092");
        variables.put("HOLDFAST_STORAGE_TIER_OBJECT_SIZE", StoredTier.OBJECT_SIZE);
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
                "exclusions",
                (client, topic) -> new StoredExclusions(client, topic).write(),
                "listen.pulsar-port: " + PulsarWire.PORT);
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

    /** The commands of the metadata are in the log. */
    @Test
    void writeMembers() throws Exception {
        try (FixtureNode node = start("raft.checkpoint-interval: 1h")) {
            if (node.level >= 6) {
                StoredMembers members = new StoredMembers(node.client);
                members.writeAlone();
                node.addPeer();
                node.addPeer();
                members.removeTheOthers();
                node.keep("ratis-members");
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
