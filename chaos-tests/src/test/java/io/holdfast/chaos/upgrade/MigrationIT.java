package io.holdfast.chaos.upgrade;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.cli.local.LocalNode;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.raft.GroupId;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts this version on the files of releases whose highest feature level no node serves any more. */
@Timeout(1_800) // includes the build of the released version
class MigrationIT {
    private static final int LATEST = FeatureLevel.SERVED - 1;
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;
    private static final String AFTER = "after the migration";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<String> sent = new ArrayList<>();
    private Release release;
    private ReleasedCluster cluster;
    private long topicId;

    static Stream<Arguments> allMigrations() {
        return IntStream.rangeClosed(1, LATEST)
                .boxed()
                .flatMap(level -> Stream.of(Arguments.of(level, "ratis"), Arguments.of(level, "shared")));
    }

    @AfterEach
    void kill() {
        cluster.close();
    }

    @Test
    void shouldMigrateTheLatestOfTheseReleasesThroughKillsAndWithoutANode() throws Exception {
        migrate(LATEST, "ratis");
    }

    @ParameterizedTest
    @MethodSource("allMigrations")
    @Tag("slow")
    void shouldMigrateEachReleaseOnEachEngine(int level, String engine) throws Exception {
        migrate(level, engine);
    }

    private void migrate(int level, String engine) throws Exception {
        startAndFill(level, engine);
        assertThat(filesOfRatis(node(1)).isEmpty()).isEqualTo(engine.equals("shared"));
        node(1).stop(PATIENCE);
        cluster.assertRefusesUnchanged(
                node(1), NodeArchive.jars(), "upgrade all nodes to version 0.4", "Or stop all nodes");
        send("while node 1 is down");
        cluster.nodes.kill();

        cluster.start(node(1), NodeArchive.jars());
        cluster.start(node(2), NodeArchive.jars());
        RunningCluster.await("the migration", PATIENCE, () -> contains(node(2).logFile(), "raising the feature level"));
        restart(node(2));
        RunningCluster.await("the new level", PATIENCE, () -> Files.exists(levelFile(node(1))));
        restart(node(1));
        if (engine.equals("ratis")) {
            RunningCluster.await("a log to move", PATIENCE, () -> hasMovedALog(node(1)));
            restart(node(1));
        }
        node(1).awaitReady(PATIENCE);
        node(2).awaitReady(PATIENCE);
        assertThat(Files.readString(node(1).logFile()) + Files.readString(node(2).logFile()))
                .contains("goes on without node 3", "holdfast node remove 3");
        assertThat(readAsGroup(sent.size() - PARTITIONS)).hasSameElementsAs(sent.subList(PARTITIONS, sent.size()));
        send(AFTER);
        assertWhole();
        RunningCluster.await(
                "all logs to move", PATIENCE, () -> filesOfRatis(node(1)).isEmpty());

        assertThat(cluster.startInVain(node(3), release.classPath())).contains("install a newer version");
        assertHasNoNewRecord(node(3));

        node(2).kill(); // so the registration of node 3 needs its own vote
        cluster.start(node(3), NodeArchive.jars());
        node(3).awaitReady(PATIENCE);
        send("while node 2 is down");
        assertWhole();
        try (HoldfastClient client = connect()) {
            assertThat(client.cluster().describe().featureLevel()).isEqualTo(FeatureLevel.SERVED);
            assertThat(client.cluster().featureLevels().heldBackBy()).isEmpty();
        }
        if (level > 1) { // the first release does not know the name of the file with the level
            cluster.assertRefusesUnchanged(node(2), release.classPath(), "install a newer version");
        }
    }

    @Test
    @Tag("slow")
    void shouldKeepNewRecordsFromANodeThatGoesBackAlsoAfterARestart() throws Exception {
        startAndFill(LATEST, "ratis");
        cluster.nodes.kill();
        cluster.start(node(1), NodeArchive.jars());
        cluster.start(node(3), NodeArchive.jars());
        RunningCluster.await("the migration", PATIENCE, () -> contains(node(3).logFile(), "raising the feature level"));
        node(3).kill(); // it has registered with this version
        assertThat(levelFile(node(3))).doesNotExist();
        cluster.start(node(2), NodeArchive.jars());
        node(1).awaitReady(PATIENCE);
        node(2).awaitReady(PATIENCE);
        send(AFTER);
        cluster.nodes.kill();

        cluster.start(node(3), release.classPath());

        cluster.start(node(1), NodeArchive.jars());
        RunningCluster.await("node 3 to end", PATIENCE, () -> !node(3).isRunning());
        assertHasNoNewRecord(node(3));
    }

    @Test
    void shouldJoinNodesOfVersion04OnlyAfterTheyHaveRaisedTheLevel() throws Exception {
        startAtTheLevelBeforeTheServedOne();
        node(1).stop(PATIENCE);

        cluster.assertRefusesUnchanged(
                node(1),
                NodeArchive.jars(),
                "first run 'holdfast cluster upgrade', and start this node again",
                "runs version 0.4.0 at feature level 4");
        String backup = folder.resolve("backup").toString();
        assertThat(runCommand(1, "backup", "create", backup)).contains("a copy needs feature level 5");
        runReleased("backup", "create", backup, "-a", addresses());
        String[] restore = {"backup", "restore", backup, "--topic", TOPIC + "=copy"};
        assertThat(runCommand(1, restore)).contains("a copy needs feature level 5");

        assertThat(runCommand(0, "cluster", "upgrade")).contains("raised the feature level from 4 to 5");
        cluster.start(node(1), NodeArchive.jars());
        node(1).awaitReady(PATIENCE);
        send(AFTER);
        assertWhole();
        runCommand(0, restore);
        runCommand(0, "backup", "create", backup);
    }

    @Test
    void shouldRaiseTheLevelOfStoppedNodesOfVersion04AndKeepTheWayBack() throws Exception {
        startAtTheLevelBeforeTheServedOne();
        cluster.nodes.stop();

        cluster.start(node(1), NodeArchive.jars());
        RunningCluster.await("node 1 to wait", PATIENCE, () -> contains(node(1).logFile(), "waiting to register"));
        cluster.start(node(2), NodeArchive.jars()); // it finds a node that supports level 5, and has level 4
        node(1).awaitReady(PATIENCE);
        node(2).awaitReady(PATIENCE);
        send(AFTER);

        node(2).stop(PATIENCE);
        for (LocalNode node : List.of(node(2), node(3))) {
            cluster.start(node, Release.build(FeatureLevel.SERVED).classPath());
            node.awaitReady(PATIENCE);
        }
        send("after the way back");
        assertWhole();
    }

    /** The nodes run the release that this version can join, but their operator has not raised the level. */
    private void startAtTheLevelBeforeTheServedOne() throws Exception {
        startAndFill(LATEST, "ratis");
        cluster.nodes.stop();
        release = Release.build(FeatureLevel.SERVED);
        for (LocalNode node : cluster.nodes.nodes()) {
            cluster.start(node, release.classPath());
        }
        for (LocalNode node : cluster.nodes.nodes()) {
            node.awaitReady(PATIENCE);
        }
    }

    /** Runs the command of this version, and returns what it has printed. */
    private String runCommand(int exitCode, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(NodeArchive.holdfast());
        command.addAll(List.of(arguments));
        command.addAll(List.of("-a", addresses()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isEqualTo(exitCode);
        return printed;
    }

    @Test
    @Tag("slow")
    void shouldMigrateTheOnlySurvivorOfARecovery() throws Exception {
        startAndFill(LATEST, "ratis");
        assertWhole();
        cluster.nodes.stop();
        runReleased("node", "recover", node(1).dataDirectory().toString(), "--yes");
        cluster.start(node(1), release.classPath());
        runReleasedUntilItWorks("cluster", "recover", "--lost", "2,3", "--yes", "-a", node(1).address());
        node(1).stop(PATIENCE);

        cluster.start(node(1), NodeArchive.jars());
        node(1).awaitServing(PATIENCE);
        send(AFTER);
        assertWhole();
        try (HoldfastClient client = connect();
                Producer producer = client.newProducer()) {
            client.topics().create("new", 1, 3); // with replicas on the lost nodes, it would have no majority
            assertThat(producer.send(ProducerRecord.of("new", null, new byte[1]))
                            .join()
                            .offset())
                    .isZero();
        }
    }

    /** A consumer group has committed the first record of each partition. */
    private void startAndFill(int level, String engine) throws Exception {
        release = Release.build(level);
        cluster = new ReleasedCluster(folder, release, engine);
        if (level == FeatureLevel.FOURTH) { // so that the node has logs to move, as in the earlier releases
            node(1).setLauncher(List.of(), Map.of("HOLDFAST_RAFT_JOURNAL", "false"));
        }
        cluster.nodes.start(PATIENCE);
        node(1).setLauncher(List.of(), Map.of());
        try (HoldfastClient client = connect()) {
            topicId = client.topics().create(TOPIC, PARTITIONS, 3).id();
        }
        send("committed");
        runReleased("consume", TOPIC, "--group", "mail", "-a", addresses());
        send("waiting");
    }

    private void runReleased(String... arguments) throws Exception {
        release.run(folder.resolve("command"), arguments);
    }

    private void runReleasedUntilItWorks(String... arguments) throws Exception {
        while (release.start(folder.resolve("command"), arguments).waitFor() != 0) {
            assertThat(node(1).isRunning()).isTrue();
        }
    }

    private void send(String text) {
        try (HoldfastClient client = connect();
                Producer producer = client.newProducer()) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String value = text + " " + partition;
                producer.send(ProducerRecord.of(TOPIC, partition, null, value.getBytes(UTF_8)))
                        .join();
                sent.add(value);
            }
        }
    }

    private List<String> readAsGroup(int count) {
        List<String> values = new ArrayList<>();
        try (HoldfastClient client = connect();
                GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("mail", TOPIC))) {
            while (values.size() < count) {
                consumer.poll(PATIENCE).forEach(record -> values.add(new String(record.value(), UTF_8)));
            }
        }
        return values;
    }

    private void assertWhole() {
        try (HoldfastClient client = connect()) {
            cluster.assertOnEachNode(client, TOPIC, sent);
        }
    }

    private static void assertHasNoNewRecord(LocalNode node) throws IOException {
        try (Stream<Path> files = Files.walk(node.dataDirectory())) {
            assertThat(files.filter(Files::isRegularFile)).noneMatch(file -> contains(file, AFTER));
        }
    }

    private void restart(LocalNode node) throws IOException {
        node.kill();
        cluster.start(node, NodeArchive.jars());
    }

    private LocalNode node(int id) {
        return cluster.nodes.node(id);
    }

    private String addresses() {
        return String.join(",", cluster.nodes.addresses());
    }

    private HoldfastClient connect() {
        return HoldfastClient.connect(addresses());
    }

    private static Path levelFile(LocalNode node) {
        return node.dataDirectory().resolve("format-2-level-" + FeatureLevel.SERVED);
    }

    /** The files with the Raft logs of the topic that are not in the journal. */
    private List<String> filesOfRatis(LocalNode node) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition ->
                        "raft/" + GroupId.ofPartition(topicId, partition).uuid() + "/current")
                .flatMap(group -> Stream.ofNullable(
                        node.dataDirectory().resolve(group).toFile().list()))
                .flatMap(Stream::of)
                .filter(name -> name.startsWith("log_"))
                .toList();
    }

    private static boolean hasMovedALog(LocalNode node) {
        return Stream.of(node.dataDirectory().resolve("raft").toFile().listFiles())
                .anyMatch(group -> new File(group, "current/needs-journal").exists());
    }

    private static boolean contains(Path file, String text) {
        try {
            return Files.readString(file, ISO_8859_1).contains(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
