package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import io.holdfast.client.Binding;
import io.holdfast.client.Engine;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.SessionStatus;
import io.holdfast.client.TierStatus;
import io.holdfast.client.Transaction;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.node.Node;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens what each feature level has written: see {@link FixtureWriterTest}. A level without fixtures fails. */
@Tag("ci")
class FixturesTest {
    private static final String KAFKA = "listen.kafka-port=9092";

    private final String host = OneNode.newHost();

    @TempDir
    Path folder;

    private Instant newestFixture = Instant.MIN;

    FixtureAge age() {
        return FixtureAge.TEN_MINUTES;
    }

    /** The backups of releases take long to restore, so each age takes one engine. */
    String restoringEngine() {
        return "ratis";
    }

    @AfterEach
    void resetClock() {
        FixtureAge.resetClock();
    }

    static IntStream levels() {
        return IntStream.rangeClosed(1, FeatureLevel.KNOWN);
    }

    static IntStream laterLevels() {
        return levels().skip(1);
    }

    static Stream<Arguments> levelsOnBothEngines() {
        return levels().boxed()
                .flatMap(level -> Stream.of(Arguments.of(level, "ratis"), Arguments.of(level, "shared")));
    }

    static Stream<Arguments> directoriesWithTwoJournals() {
        return laterLevels().mapToObj(level -> Arguments.of(level, "shared", "loops"));
    }

    static Stream<Arguments> directories() {
        return levels().boxed()
                .flatMap(level -> Stream.of("ratis", "shared")
                        .flatMap(
                                engine -> Stream.of("stopped", "killed").map(end -> Arguments.of(level, engine, end))));
    }

    @ParameterizedTest
    @MethodSource({"directories", "directoriesWithTwoJournals"})
    void shouldOpenADataDirectoryWhole(int level, String engine, String end) throws Exception {
        Path data = unzip(level, engine + "-" + end);

        try (Node node = OneNode.start(data, host, KAFKA, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address());
                Producer producer = client.newProducer()) {
            StoredState state = new StoredState(level, client, host + ":9092");
            state.assertRecordsAndGroups(age());
            state.assertLeasesAndUsers();
            int served = Math.max(level, FeatureLevel.SERVED);
            assertThat(client.cluster().describe().featureLevel()).isEqualTo(served);
            if (engine.equals("ratis") && end.equals("stopped")) {
                assertThat(new String(
                                        CommandRun.of("doctor", "-a", node.address())
                                                .out(),
                                        UTF_8)
                                .contains(
                                        "the feature level can be raised from " + served + " to " + FeatureLevel.KNOWN))
                        .isEqualTo(served < FeatureLevel.KNOWN);
            }
            assertThat(producer.send(ProducerRecord.of("orders", null, new byte[1]))
                            .join()
                            .offset())
                    .isEqualTo(20);
            if (level >= 2) {
                state.transactions().assertOpenOneEnds();
                state.transactions().assertNextOneCommits();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldOpenAJournalWithoutTheRecordsOfLargeEntries(int level) throws Exception {
        Path data = unzip(level, "shared-large");
        assertThat(StoredLargeEntries.isInJournal(data, "between")).isTrue();
        assertThat(StoredLargeEntries.isInJournal(data, StoredLargeEntries.LARGE))
                .isFalse();

        try (Node node = OneNode.start(data, host, "partitions.engine=shared");
                HoldfastClient client = HoldfastClient.connect(node.address());
                Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(StoredLargeEntries.TOPIC, null, "new".getBytes(UTF_8)))
                    .join();

            assertThat(StoredState.values(client, StoredLargeEntries.TOPIC))
                    .containsExactlyElementsOf(Stream.concat(StoredLargeEntries.VALUES.stream(), Stream.of("new"))
                            .toList());
            if (level >= 3) {
                new StoredQuorumQueue(client).assertKept();
            }
        }
    }

    /** At level 4, some entries have moved there from the files of Ratis. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void shouldOpenTheJournalOfRatisWithSmallAndLargeEntries(int level) throws Exception {
        Path data = unzip(level, "ratis-journal");
        assertThat(StoredLargeEntries.isInJournal(data.resolve("raft"), "between"))
                .isTrue();
        assertThat(StoredLargeEntries.isInJournal(data.resolve("raft"), StoredLargeEntries.LARGE))
                .isFalse();

        try (Node node = OneNode.start(data, host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredLargeEntries.append(client);

            assertThat(StoredState.values(client, StoredLargeEntries.TOPIC))
                    .isEqualTo(Collections.nCopies(4, StoredLargeEntries.VALUES).stream()
                            .flatMap(List::stream)
                            .toList());
        }
    }

    @Test
    void shouldKeepTheRulesOfAnOlderQuorumQueueAndRaiseItsMessageSize() throws Exception {
        try (Node node = OneNode.start(unzip(2, "ratis-quorum"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredQuorumQueue queue = new StoredQuorumQueue(client);
            queue.write();
            queue.assertMessageArrives();
            assertThat(queue.config().unlimitedFailures()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldOpenDeclarationsFromACheckpointAndTheLog(int level) throws Exception {
        try (Node node = OneNode.start(unzip(level, "ratis-declared"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredDeclarations declarations = new StoredDeclarations(level, client);
            declarations.assertDeclarations();
            declarations.assertPermission();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldOpenMirrorsFromACheckpointAndTheLog(String engine) throws Exception {
        try (Node node = OneNode.start(unzip(3, engine + "-mirrors"), host, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            List.of("checkpoint", "log").forEach(new StoredMirrors(client)::assertKept);
        }
    }

    @Test
    void shouldOpenStreamsAndRestoreTheirBackup() throws Exception {
        openAndRestore(3, "streams", (client, topic) -> new StoredStreams(client).assertKept(topic));
    }

    @Test
    void shouldOpenStreamsWithOpenTransactionsAndRestoreTheirBackup() throws Exception {
        openAndRestore(4, "uncommitted", (client, topic) -> new StoredUncommitted(client).assertKept(topic));
    }

    @Test
    void shouldOpenStickyGroupsWithSelectorsAndRestoreTheirBackup() throws Exception {
        openAndRestore(3, "selections", (client, topic) -> new StoredSelections(client).assertKept(topic));
    }

    @Test
    void shouldOpenShardsOfRetainedMessagesAndRestoreTheirBackup() throws Exception {
        try (Node node = OneNode.start(unzip(3, "ratis-retained"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredRetainedShards shards = new StoredRetainedShards(client);
            List.of("checkpoint", "log").forEach(shards::assertKept);
            assertThat(client.retained().delete(">")).isEqualTo(40);
            CommandRun.output("cluster", "upgrade", "-a", node.address());
            CommandRun.output("backup", "restore", unzip(3, "retained-backup").toString(), "-a", node.address());
            List.of("checkpoint", "log").forEach(shards::assertKept);
        }
    }

    @Test
    void shouldOpenWhatAMirrorHasCopiedBesidesRecords() throws Exception {
        try (Node node = OneNode.start(unzip(4, "ratis-copies"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredCopies(client, host).assertKept("checkpoint", 2);
            new StoredCopies(client, host).assertKept("log", 2);
        }
    }

    @Test
    void shouldOpenAndRestoreSchemas() throws Exception {
        try (Node node = OneNode.start(unzip(4, "ratis-schemas"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredSchemas schemas = new StoredSchemas(client);
            schemas.assertKept("checkpoint", 1);
            schemas.assertKept("log", 7);
            assertThat(client.schemas().register("new", StoredSchemas.avro("a")).id())
                    .isEqualTo(13);

            schemas.deleteRegistry();
            CommandRun.output("backup", "restore", unzip(4, "schemas-backup").toString(), "-a", node.address());

            schemas.assertKept("checkpoint", 1);
            schemas.assertKept("log", 7);
        }
    }

    @Test
    void shouldOpenPreparedRecordsAndLocks() throws Exception {
        List<String> topics = List.of("checkpoint", "log");
        try (Node node = OneNode.start(
                        unzip(4, "ratis-prepared"), host, StoredLocks.SETTING, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            for (String topic : topics) {
                new StoredLocks(host, topic, 0).assertKept();
            }
            for (String topic : topics) {
                new StoredPrepared(client, topic).assertDecisionsKept();
                new StoredPrepared(client, topic).assertCommitsOnce();
                client.topics().delete(topic);
            }

            CommandRun.output(
                    "backup",
                    "restore",
                    unzip(4, "prepared-backup").toString(),
                    "--topic",
                    "log",
                    "-a",
                    node.address());

            new StoredPrepared(client, "log").assertCommitsOnce();
        }
    }

    @Test
    void shouldOpenTheNumbersOfProducers() throws Exception {
        try (Node node = OneNode.start(
                        unzip(4, "ratis-numbers"),
                        host,
                        "partitions.engine=ratis",
                        "producers.named-idle-expiry=4000d");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            for (String topic : List.of("checkpoint", "log")) {
                new StoredNumbers(client, topic).assertTopicKept();
                new StoredNumbers(client, topic).assertContinues();
            }
            new StoredNumbers(client, "log").assertKeepsOnlyRecentRecords();
            List.of("checkpoint", "log").forEach(client.topics()::delete);

            CommandRun.output("backup", "restore", unzip(4, "numbers-backup").toString(), "-a", node.address());

            new StoredNumbers(client, "log").assertTopicKept();
            assertThat(CommandRun.output("export", "-a", node.address()))
                    .contains("partitioned: true", "deduplicate: true", "keep-settled-for:");
        }
    }

    @Test
    void shouldOpenCopiedNumbers() throws Exception {
        openAndRestore(
                4,
                "copied-numbers",
                (client, topic) -> new StoredCopiedNumbers(client, topic).assertKeptOnlyTheFirstNumber());
    }

    @Test
    void shouldOpenTheExcludedPartitionsOfAGroup() throws Exception {
        openAndRestore(4, "exclusions", (client, topic) -> new StoredExclusions(client, topic).assertStored());
    }

    private void openAndRestore(int level, String name, BiConsumer<HoldfastClient, String> check) throws Exception {
        List<String> topics = List.of("checkpoint", "log");
        try (Node node = OneNode.start(
                        unzip(level, "ratis-" + name),
                        host,
                        "partitions.engine=ratis",
                        "producers.named-idle-expiry=4000d");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            topics.forEach(topic -> check.accept(client, topic));
            topics.forEach(client.topics()::delete);

            CommandRun.output("cluster", "upgrade", "-a", node.address());
            CommandRun.output(
                    "backup", "restore", unzip(level, name + "-backup").toString(), "-a", node.address());

            topics.forEach(topic -> check.accept(client, topic));
        }
    }

    @Test
    void shouldSendTheLettersOfDeletedQueuesFromACheckpointAndTheLog() throws Exception {
        try (Node node = OneNode.start(unzip(3, "ratis-letters"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredBackupHolds(client).assertStored();
            new StoredLetters(client).assertLettersArrive();
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldRestoreDeclarationsIntoAMigratedCluster(int level) throws Exception {
        Path backup = unzip(level, "declared-backup");

        try (Node node = OneNode.start(unzip(1, "shared-stopped"), host, "partitions.engine=shared");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("cluster", "upgrade", "-a", node.address());

            CommandRun.output("backup", "restore", backup.toString(), "-a", node.address());

            new StoredDeclarations(level, client).assertDeclarations();
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldOpenSubscriptionsFromACheckpointAndTheLog(int level) throws Exception {
        try (Node node = OneNode.start(unzip(level, "ratis-subscriptions"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address());
                StoredProjects projects = new StoredProjects(node.address())) {
            projects.assertProjects();
            StoredGroupSettings groups = new StoredGroupSettings(client);
            groups.assertKept(age());
            assertThat(groups.isDelayedAfterItsLease()).isTrue();
            if (level >= 3) {
                StoredProjects.assertLateAcknowledgement(client);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldRestoreSubscriptionsIntoAMigratedCluster(int level) throws Exception {
        Path backup = unzip(level, "subscriptions-backup");

        try (Node node = OneNode.start(
                        unzip(1, "shared-stopped"),
                        host,
                        "partitions.engine=shared",
                        "push.allowed-hosts=" + StoredGroupSettings.PUSH_HOST);
                HoldfastClient client = HoldfastClient.connect(node.address());
                StoredProjects projects = new StoredProjects(node.address())) {
            CommandRun.output("cluster", "upgrade", "-a", node.address());

            CommandRun.output("backup", "restore", backup.toString(), "--apply-retention", "-a", node.address());

            projects.assertProjects();
            new StoredGroupSettings(client).assertKept(age());
            if (level >= 3) {
                StoredProjects.assertLateAcknowledgement(client);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldOpenSessionsFromACheckpointAndTheLog(int level) throws Exception {
        try (Node node = OneNode.start(
                        unzip(level, "ratis-sessions"), host, MqttWire.SETTING, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            assertThat(client.sessions().describe("display").status().will())
                    .returns("meters.display", SessionStatus.Will::subject);
            new StoredSessions(client, host).assertSessionsContinue();
            new StoredSubscriptionPages(level, client, host).assertKept();
            new StoredFormerHomes(level, client, host).assertKept();
            new StoredDeniedSubscription(level, client, host).assertContinues();
        }
    }

    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldRestoreSessionsIntoAMigratedCluster(int level) throws Exception {
        Path backup = unzip(level, "sessions-backup");

        try (Node node = OneNode.start(unzip(1, "shared-stopped"), host, MqttWire.SETTING, "partitions.engine=shared");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("cluster", "upgrade", "-a", node.address());

            CommandRun.output("backup", "verify", backup.toString());
            CommandRun.output("backup", "restore", backup.toString(), "--apply-retention", "-a", node.address());

            new StoredSessions(client, host).assertSessionsContinue();
            new StoredSubscriptionPages(level, client, host).assertKept();
            new StoredFormerHomes(level, client, host).assertKept();
            new StoredDeniedSubscription(level, client, host).assertContinues();
        }
    }

    /** The cluster was formed with Ratis, and has moved to the shared engine. */
    @ParameterizedTest
    @MethodSource("laterLevels")
    void shouldOpenAMovedDirectoryWithTheOldSettingAndMoveItBackWhole(int level) throws Exception {
        Path data = unzip(level, "ratis-moved");

        try (Node node = OneNode.start(data, host, KAFKA, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredState state = new StoredState(level, client, host + ":9092");
            assertThat(client.cluster().engine().engine()).isEqualTo(Engine.SHARED);

            state.moveTo(Engine.RATIS);

            state.assertRecordsAndGroups(age());
            state.assertLeasesAndUsers();
            state.transactions().assertOpenOneEnds();
            state.transactions().assertNextOneCommits();
            String backup = folder.resolve("backup").toString();
            CommandRun.output("backup", "create", backup, "-a", node.address());
            CommandRun.output("backup", "verify", backup);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldMoveTheFilesOfLevel1(String engine) throws Exception {
        Path data = unzip(1, engine + "-killed");
        Engine other = engine.equals("ratis") ? Engine.SHARED : Engine.RATIS;

        try (Node node = OneNode.start(data, host, KAFKA, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredState state = new StoredState(1, client, host + ":9092");

            state.moveTo(other);

            state.assertRecordsAndGroups(age());
            state.assertLeasesAndUsers();
        }
    }

    @ParameterizedTest
    @MethodSource("levelsOnBothEngines")
    void shouldRestoreABackup(int level, String engine) throws Exception {
        Path backup = unzip(level, "backup");

        try (Node node = OneNode.start(folder.resolve("data"), host, KAFKA, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "verify", backup.toString());
            CommandRun.output("backup", "restore", backup.toString(), "-a", node.address());

            StoredState state = new StoredState(level, client, host + ":9092");
            state.assertRecordsAndGroups(age());
            if (level >= 2) {
                state.transactions().assertNextOneCommits();
            }
        }
    }

    @Test
    void shouldGiveTheSessionsOfLevel2AFallbackTopic() throws Exception {
        Path data = unzip(2, "ratis-sessions");
        for (int start = 0; start < 2; start++) { // the fixture has the topic at first
            try (Node node = OneNode.start(data, host, "partitions.engine=ratis");
                    HoldfastClient client = HoldfastClient.connect(node.address())) {
                while (client.backups().topics().stream()
                        .noneMatch(topic -> topic.name().equals("holdfast-mqtt"))) {
                    Thread.sleep(20);
                }
                client.subjects().publish(Message.of("no.home", "kept")).join();
                assertThat(StoredState.values(client, "holdfast-mqtt")).contains("kept");
                client.topics().delete("holdfast-mqtt");
            }
        }
    }

    @Test
    void shouldContinueTheRelayFromACheckpointAndTheLog() throws Exception {
        try (Node node = OneNode.start(unzip(3, "ratis-relay"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredRelay(client).assertAllArrive();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDrainDeletedTopicsThroughRemovedBindings(boolean isFromBackup) throws Exception {
        Path data = isFromBackup ? folder.resolve("data") : unzip(4, "ratis-drains");
        try (Node node = OneNode.start(data, host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            if (isFromBackup) {
                CommandRun.output("backup", "restore", unzip(4, "drains-backup").toString(), "-a", node.address());
            }
            assertDrained(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldDrainRestoredTopicsThroughRestoredBindings(String engine) throws Exception {
        try (Node node = OneNode.start(unzip(4, engine + "-restored-drains"), host, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            assertDrained(client);
        }
    }

    private static void assertDrained(HoldfastClient client) {
        List<StoredRelayDrains> both =
                List.of(new StoredRelayDrains(client, "checkpoint"), new StoredRelayDrains(client, "log"));

        both.forEach(StoredRelayDrains::assertEachArrivesOnce);
        both.forEach(StoredRelayDrains::assertNothingElseArrives);
    }

    @Test
    void shouldDrainTheRecordsOfLevel3() throws Exception {
        try (Node node = OneNode.start(unzip(3, "ratis-relay"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {

            client.exchanges().unbind(Binding.toQueue("amq.topic", "narrow", "tick.#"));
            client.topics().delete("ticks");

            new StoredRelay(client).assertAllArrive();
        }
    }

    @Test
    void shouldContinueTheRelayOfFormerSubjectsFromABackup() throws Exception {
        try (Node node = OneNode.start(folder.resolve("data"), host);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "restore", unzip(3, "relay-backup").toString(), "-a", node.address());

            new StoredRelay(client).assertAllArrive();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldOpenWhatTheReleaseOfLevel3HasWritten(String engine) throws Exception {
        try (Node node = OneNode.start(unzip(3, engine + "-released"), host, KAFKA, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredState state = new StoredState(3, client, host + ":9092");
            new StoredRelease(state).assertKept(age());
            state.assertLeasesAndUsers();
        }
    }

    @Test
    void shouldRestoreWhatTheReleaseOfLevel3HasWritten() throws Exception {
        Path backup = unzip(3, "released-backup");

        try (Node node = OneNode.start(folder.resolve("data"), host, KAFKA, "partitions.engine=" + restoringEngine());
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "restore", backup.toString(), "-a", node.address());
            new StoredRelease(new StoredState(3, client, host + ":9092")).assertKept(age());
        }
    }

    @ParameterizedTest
    @CsvSource({"4, ratis", "4, shared", "5, ratis", "5, shared"})
    void shouldOpenWhatALaterReleaseHasWritten(int level, String engine) throws Exception {
        Path data = unzip(level, engine + "-released");
        assertThat(StoredLargeEntries.isInJournal(engine.equals("ratis") ? data.resolve("raft") : data, "between"))
                .isTrue();

        try (Node node = startForLevel4(data, engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            StoredLevel4 level4 = new StoredLevel4(client, host);
            level4.assertLocksDecisionsAndCopies();
            level4.assertKept(age());
            StoredState state = new StoredState(level, client, host + ":9092");
            new StoredRelease(state).assertKept(age());
            state.assertLeasesAndUsers();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void shouldRestoreWhatALaterReleaseHasWritten(int level) throws Exception {
        Path backup = unzip(level, "released-backup");

        try (Node node = startForLevel4(folder.resolve("data"), restoringEngine());
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "restore", backup.toString(), "--apply-retention", "-a", node.address());
            new StoredLevel4(client, host).assertKept(age());
            new StoredRelease(new StoredState(level, client, host + ":9092")).assertKept(age());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldOpenWhatLevel5Adds(String engine) throws Exception {
        try (TierFolder _ = new TierFolder()) {
            unzipTo(TierFolder.PATH, 5, engine + "-objects");

            try (Node node = startForLevel5(unzip(5, engine + "-additions"), engine);
                    HoldfastClient client = HoldfastClient.connect(node.address())) {
                StoredLevel5 level5 = new StoredLevel5(client, host);
                level5.assertKept();
                level5.assertDirectoryKept();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldOpenWhatLevel6Adds(String engine) throws Exception {
        try (Node node = OneNode.start(unzip(6, engine + "-additions"), host, "partitions.engine=" + engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            for (String place : StoredLevel6.PLACES) {
                new StoredLevel6(client, place).assertKept();
                new StoredLevel6(client, place).assertDirectoryKept();
            }
        }
    }

    @Test
    void shouldOpenANodeThatHasHadOthersBesideIt() throws Exception {
        Path data = unzip(6, "ratis-members");
        StoredMembers.assertStored(data);

        try (Node node = OneNode.start(data, host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredMembers(client).assertKept();
        }
    }

    @Test
    void shouldRestoreWhatLevel6Adds() throws Exception {
        try (Node node = OneNode.start(folder.resolve("data"), host, "partitions.engine=" + restoringEngine());
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            CommandRun.output("backup", "restore", unzip(6, "additions-backup").toString(), "-a", node.address());

            StoredLevel6.PLACES.forEach(place -> new StoredLevel6(client, place).assertKept());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ratis", "shared"})
    void shouldRestoreWhatLevel5Adds(String engine) throws Exception {
        Path backup = unzip(5, "additions-backup");

        try (Node node = startForLevel5(folder.resolve("data"), engine);
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            client.tier().set(Files.createDirectory(folder.resolve("tier")).toString(), "");
            CommandRun.output("backup", "restore", backup.toString(), "-a", node.address());
            new StoredLevel5(client, host).assertKept();
        }
    }

    @Test
    void shouldOpenATierWhoseGarbageIsDeleted() throws Exception {
        try (Node node = startForLevel5(unzip(5, "shared-swept"), "shared");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredTier(client, "swept").assertSwept();
        }
    }

    @Test
    void shouldRestorePasswordsAndApiKeysFromAnEncryptedBackup() throws Exception {
        Path certificates = folder.resolve("certificates");
        CommandRun.output("certificate", "create", "--out", certificates.toString(), host);
        Path backup = unzip(5, "secrets-backup");

        try (Node node = OneNode.start(folder.resolve("data"), host, "security.certificates=" + certificates)) {
            CommandRun.output(
                    "backup",
                    "restore",
                    backup.toString(),
                    "--address=" + node.address(),
                    "--key-file=" + StoredSecrets.keyFile(folder),
                    "--certificates=" + certificates.resolve("admin"));

            StoredSecrets.assertBothLogIn(node.address(), certificates);
        }
    }

    /** No topic uses the tier, so the node does not call its endpoint. */
    @Test
    void shouldKeepTheFencedIdsAndTheAdoptedBucketOfARepairedNode() throws Exception {
        try (Node node = OneNode.start(unzip(5, "ratis-repaired"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredArchivedIds(client, "repaired").assertFenced();
            TierStatus tier = client.tier().status();
            assertThat(tier.place()).isEqualTo("s3://b/tier");
            assertThat(tier.endpoint()).startsWith("http://127.0.0.1:");
            assertThat(tier.awaitsAdoption()).isFalse();
        }
    }

    /** The garbage of the tier stays at each age. */
    private Node startForLevel5(Path data, String engine) throws IOException, InterruptedException {
        return OneNode.start(
                data,
                host,
                KAFKA,
                PulsarWire.SETTING,
                "partitions.engine=" + engine,
                "storage.tier-object-size=" + StoredTier.OBJECT_SIZE,
                "storage.tier-delete-after=4000d");
    }

    private Node startForLevel4(Path data, String engine) throws IOException, InterruptedException {
        return OneNode.start(
                data,
                host,
                KAFKA,
                MqttWire.SETTING,
                StoredLocks.SETTING,
                "partitions.engine=" + engine,
                "producers.named-idle-expiry=4000d");
    }

    @Test
    void shouldOpenARecoveredPartition() throws Exception {
        try (Node node = OneNode.start(unzip(3, "ratis-recovery"), host, "partitions.engine=ratis");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            new StoredRecovery(client).assertRecovered();
        }
    }

    @Test
    void shouldServeTransactionsOnFilesOfLevel1AndCloseThemToTheirRelease() throws Exception {
        Path data = unzip(1, "shared-stopped");

        try (Node node = OneNode.start(data, host, "partitions.engine=shared");
                HoldfastClient client = HoldfastClient.connect(node.address())) {
            assertThat(data.resolve("format-2")).doesNotExist(); // the first release opens a directory with this file

            client.topics().create("receipts", 1, 1);
            try (Producer shop = client.newTransactionalProducer("shop");
                    Transaction transaction = shop.beginTransaction()) {
                transaction.send(ProducerRecord.of("receipts", null, "first".getBytes(UTF_8)));
                transaction.commit();
            }
            StoredTransactions.awaitNoneActive(client);
            assertThat(StoredState.values(client, "receipts")).containsExactly("first");
        }
    }

    /** Also sets the clock, by the newest fixture of the test. */
    private Path unzip(int level, String name) throws IOException {
        try (ZipInputStream in = open(level, name)) {
            newestFixture = Comparators.max(
                    newestFixture, in.getNextEntry().getTimeLocal().toInstant(ZoneOffset.UTC));
        }
        age().setClock(newestFixture);
        return unzip(folder, level, name);
    }

    private static ZipInputStream open(int level, String name) {
        String resource = "/level-" + level + "/" + name + ".zip";
        InputStream bytes = FixturesTest.class.getResourceAsStream(resource);
        assertThat(bytes).as("fixture %s", resource).isNotNull();
        return new ZipInputStream(bytes);
    }

    static Path unzip(Path folder, int level, String name) throws IOException {
        return unzipTo(folder.resolve(name), level, name);
    }

    private static Path unzipTo(Path tree, int level, String name) throws IOException {
        Files.createDirectory(tree);
        try (ZipInputStream in = open(level, name)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(tree.resolve(entry.getName()));
                } else {
                    Files.copy(in, tree.resolve(entry.getName()));
                }
            }
        }
        return tree;
    }
}
