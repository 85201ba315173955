package io.holdfast.cli;

import static io.holdfast.cli.StoredSchemas.avro;
import static io.holdfast.cli.StoredSchemas.referringTo;
import static io.holdfast.consensus.metadata.SchemaTopic.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.cli.mirror.SteppedMirror;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaMode;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.node.Node;
import io.holdfast.v1.RetainedMessage;
import io.holdfast.v1.TopicEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Schemas stay with their records, and an id keeps its meaning, through backups, mirrors and imports. */
@Tag("ci")
class SchemaCopiesTest {
    private static final String SUBJECT = "orders-value";
    private static final int JUMP = 1_000_000;
    private Site main;
    private Site standby;

    @TempDir
    Path folder;

    private record Site(Node node, HoldfastClient client) {
        static Site start(Path data) throws Exception {
            Node node = OneNode.start(data, OneNode.newHost());
            return new Site(node, HoldfastClient.connect(node.address()));
        }

        String run(int code, String line) {
            CommandRun run = CommandRun.of((line + " -a " + node.address()).split(" ", -1));
            String printed = new String(run.out(), UTF_8) + run.err();
            assertThat(run.code()).as(printed).isEqualTo(code);
            return printed;
        }

        int register(String field) {
            return client.schemas().register(SUBJECT, avro(field)).id();
        }

        void send(String topic) {
            send(ProducerRecord.of(topic, null, new byte[1]));
        }

        void send(ProducerRecord record) {
            try (Producer producer = client.newProducer()) {
                producer.send(record).join();
            }
        }

        List<String> versions(String subject) {
            return client.schemas().versions(subject, true).stream()
                    .map(one -> one.version() + "=" + one.id() + (one.isDeleted() ? " deleted" : ""))
                    .toList();
        }

        List<String> topics() {
            return client.topics().list().stream().map(Topic::name).toList();
        }

        long end(String topic) {
            return topics().contains(topic)
                    ? client.topics().offsets(topic, Position.latest()).get(0)
                    : -1;
        }

        SteppedMirror mirrorOf(Site source, String pattern) {
            return new SteppedMirror(client, source.node.address(), pattern);
        }

        void catchUp(Site source, String pattern) throws InterruptedException {
            try (SteppedMirror mirror = mirrorOf(source, pattern)) {
                do {
                    assertThat(mirror.round()).isEmpty();
                    Thread.sleep(20);
                } while (end("orders") < source.end("orders"));
            }
        }
    }

    /** A cluster that has had a registry never begins with id 1 again, so each test has new ones. */
    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        main = Site.start(data.resolve("main"));
        standby = Site.start(data.resolve("standby"));
        main.client.topics().create("orders", 1, 1);
        assertThat(main.register("a")).isEqualTo(1);
        main.send("orders");
    }

    @AfterEach
    void stop() throws Exception {
        for (Site site : List.of(main, standby)) {
            site.client.close();
            site.node.close();
        }
    }

    @Test
    void shouldKeepTheVersionsOfPulsarWithTheirTopic() throws InterruptedException {
        main.client.schemas().register("pulsar:orders", pulsar("STRING"));
        main.client.schemas().register("pulsar:taken", pulsar("INT32"));
        main.run(0, "backup create " + folder);
        standby.catchUp(main, "orders");
        assertThat(standby.versions("pulsar:orders")).containsExactly("1=2");

        main.client.topics().delete("orders");
        main.run(0, "backup restore --topic orders=copy " + folder);
        assertThat(main.versions("pulsar:orders")).containsExactly("1=2 deleted");
        assertThat(main.versions("pulsar:copy")).containsExactly("1=2");

        main.run(0, "backup restore --topic orders " + folder);
        assertThat(main.versions("pulsar:orders")).containsExactly("1=2");
        assertThat(main.run(3, "backup restore --topic orders=taken " + folder))
                .contains("version 1 of subject 'pulsar:taken' differs");
    }

    @Test
    void shouldKeepTheNumberOfARemovedVersionOfPulsarUsedInACopy() {
        SchemaAdmin schemas = main.client.schemas();
        schemas.register("pulsar:orders", pulsar("STRING"));
        schemas.deleteSubject("pulsar:orders", false);
        schemas.deleteSubject("pulsar:orders", true);
        main.run(0, "backup create " + folder);

        standby.run(0, "backup restore --topic orders=copy " + folder);

        assertThat(standby.client
                        .schemas()
                        .register("pulsar:copy", pulsar("INT32"))
                        .version())
                .isEqualTo(2);
        standby.client.schemas().register("pulsar:taken", pulsar("INT32"));
        assertThat(standby.run(3, "backup restore --topic orders=taken " + folder))
                .contains("version 1 of subject 'pulsar:taken' differs");
    }

    @Test
    void shouldNotGiveTheIdsOfADiscardedRegistryAgain() {
        new StoredSchemas(main.client).deleteRegistry();

        assertThat(main.register("b")).isGreaterThan(JUMP);
    }

    private static SchemaDefinition pulsar(String type) {
        return new SchemaDefinition(SchemaFormat.PULSAR, "{\"type\":\"" + type + "\"}", List.of());
    }

    @Test
    void shouldLetNoClientChangeTheTopic() {
        HoldfastClient client = main.client;
        long end = main.end(NAME);
        TopicPartition partition = TopicPartition.of(NAME, 0);

        assertThat(List.<ThrowingCallable>of(
                        () -> standby.client
                                .topics()
                                .create(NAME, client.topics().get(NAME).config()),
                        () -> main.send(NAME),
                        () -> main.send(
                                ProducerRecord.of(NAME, null, new byte[1]).withDeliverAt(Instant.now())),
                        () -> client.backups().restore(partition, end, 0, List.of(), 0),
                        () -> client.topics().trim(partition, 1),
                        () -> client.topics().delete(NAME),
                        () -> client.topics().update(NAME, config -> config.retainFor(Duration.ofDays(1))),
                        () -> client.topics().update(NAME, config -> config.partitions(2)),
                        () -> client.topics().update(NAME, config -> config.kafkaSettings(Map.of())),
                        () -> client.queueGroups()
                                .create(NAME, "g", QueueGroupConfig.builder().build())))
                .allSatisfy(change -> assertThatThrownBy(change).hasMessageContaining(SchemaTopic.RESERVED));
        assertThatThrownBy(() -> client.queueGroups()
                        .create(
                                "orders",
                                "g",
                                QueueGroupConfig.builder().deadLetterTopic(NAME).build()))
                .hasMessageContaining("system topic");
        assertThat(main.run(1, "declared-queue create " + NAME)).contains(SchemaTopic.RESERVED);
        assertThat(standby.run(1, "declared-queue create " + NAME)).contains(SchemaTopic.RESERVED);
        CommandRun.of("publish", NAME, "live", "-a", main.node.address());

        assertThat(main.end(NAME)).isEqualTo(end);
        assertThat(main.run(0, "export")).contains("orders").doesNotContain(NAME);
    }

    @Test
    void shouldLetNeitherTheTopicNorAMirrorJoinAProject() throws InterruptedException {
        standby.catchUp(main, "orders");

        Map.of(NAME, main, "orders", standby).forEach((topic, site) -> {
            byte[] entry = TopicEntry.newBuilder()
                    .setProject("holdfast")
                    .setId(topic)
                    .putLabels("team", "shop")
                    .build()
                    .toByteArray();
            assertThatThrownBy(() -> site.client.backups().projects().restore(topic, entry))
                    .as(topic)
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.TOPIC_READ_ONLY));
        });
    }

    @Test
    void shouldLetNoTransactionWriteToTheTopic() {
        long end = main.end(NAME);

        try (Producer producer = main.client.newTransactionalProducer("shop");
                Transaction transaction = producer.beginTransaction()) {
            assertThatThrownBy(() -> transaction
                            .send(ProducerRecord.of(NAME, new byte[1], new byte[1]))
                            .join())
                    .hasMessageContaining(SchemaTopic.RESERVED);
            assertThat(main.register("b")).isEqualTo(2);
        }

        assertThat(main.register("c")).isEqualTo(3);
        assertThat(main.end(NAME)).as("two schemas and their versions").isEqualTo(end + 4);
    }

    @Test
    void shouldMergeNoRowThatChangesAMeaning() {
        Map.of(
                        "id 1",
                                RegistryRecord.newBuilder()
                                        .setSchema(SchemaRow.newBuilder().setId(1)),
                        "schema 9",
                                RegistryRecord.newBuilder()
                                        .setVersion(SchemaVersionRow.newBuilder()
                                                .setSubject("s")
                                                .setVersion(1)
                                                .setId(9)),
                        "version 1",
                                RegistryRecord.newBuilder()
                                        .setVersion(SchemaVersionRow.newBuilder()
                                                .setSubject(SUBJECT)
                                                .setVersion(1)
                                                .setId(main.register("b"))),
                        "send the values", RegistryRecord.newBuilder())
                .forEach((why, row) -> assertThatThrownBy(() -> main.client
                                .backups()
                                .mergeSchemas(List.of(row.build().toByteArray())))
                        .hasMessageContaining(why));
    }

    @Test
    void shouldKeepAUsersTopicOfThatName() {
        MirroredTopic plain = main.client.mirrors().describe("orders");
        Topic named = new Topic(NAME, 1, plain.status().topic().config(), false, 0);
        MirrorStatus status = new MirrorStatus(named, MirrorStatus.Role.NONE, 0, "", 0, List.of(), null);
        standby.client
                .mirrors()
                .follow(
                        new MirroredTopic(
                                status,
                                "old/1",
                                plain.definition(),
                                null,
                                Map.of(),
                                plain.partitions(),
                                List.of(),
                                Map.of()),
                        0,
                        1);
        standby.run(0, "mirror promote * --force");

        standby.send(NAME);
        standby.client.topics().update(NAME, config -> config.retainFor(Duration.ofDays(1)));
        standby.run(0, "backup create " + folder);
        standby.client.topics().delete(NAME);

        assertThat(standby.run(0, "backup restore " + folder)).contains("restored 1 records");
        assertThatThrownBy(() -> standby.register("a")).hasMessageContaining("needs its name");
        assertThatThrownBy(() -> standby.client
                        .topics()
                        .update(NAME, config -> config.kafkaSettings(SchemaTopic.CONFIG.getKafkaSettingsMap())))
                .hasMessageContaining(SchemaTopic.RESERVED);
    }

    @Test
    void shouldMergeALaterBackupIntoTheRestoreOfAnEarlierOne() {
        main.run(0, "backup create " + folder);
        int lost = main.register("b");
        standby.client.topics().create(NAME + "-restored", 1, 1);
        standby.run(0, "backup restore " + folder);
        int own = standby.register("c");
        assertThat(own).isGreaterThan(JUMP);

        main.client.schemas().register("a-list", referringTo(SUBJECT, 1));
        main.run(0, "backup create " + folder);
        String restore = "backup restore --topic orders=then " + folder;
        assertThat(standby.run(0, restore + " --plan")).contains("would add 2 versions");
        assertThat(standby.run(0, restore)).contains("added 2 versions");

        assertThat(standby.versions(SUBJECT)).containsExactly("1=1", "2=" + own, "3=" + lost + " deleted");
        assertThat(standby.client.schemas().get("a-list", 1))
                .isEqualTo(main.client.schemas().get("a-list", 1));
        assertThat(standby.register("d")).isEqualTo(own + 1);
        assertThat(standby.run(0, restore + " --resume")).doesNotContain("added");

        int ambiguous = main.client
                .schemas()
                .register("b-list", referringTo(SUBJECT, 2))
                .id();
        main.run(0, "backup create " + folder);
        assertThat(standby.run(3, restore + " --resume")).contains("id " + ambiguous + " refers to version 2");
    }

    @Test
    void shouldRestoreTheSchemasOfBothBackupsAroundATime() {
        main.run(0, "backup create " + folder);
        main.register("b");
        Instant at = Instant.now();
        main.client.schemas().deleteVersion(SUBJECT, 1, false);
        main.client.schemas().deleteVersion(SUBJECT, 1, true);
        main.run(0, "backup create " + folder);

        standby.run(0, "backup restore --topic orders --at " + at + " " + folder);

        assertThat(standby.versions(SUBJECT)).containsExactly("1=1", "2=2");
    }

    @Test
    void shouldLeaveIdsUnusedIfTheBackupIsOlderThanTheRegistry() {
        new StoredSchemas(main.client).deleteRegistry();
        main.run(0, "backup create " + folder);

        standby.run(0, "backup restore " + folder);

        assertThat(standby.register("b")).isGreaterThan(JUMP);
    }

    @Test
    void shouldCopyNothingIfAnIdHasAnotherSchema() {
        standby.register("other");
        main.register("b");
        main.run(0, "backup create " + folder);

        assertThat(standby.run(3, "backup restore " + folder)).contains("id 1 has different schemas");
        assertThat(standby.run(1, "mirror run orders --plan --from " + main.node.address()))
                .contains("id 1 has");
        try (SteppedMirror mirror = standby.mirrorOf(main, "*")) {
            assertThat(mirror.round()).contains("id 1 has");
        }

        assertThat(standby.topics()).containsExactly(NAME);
        standby.run(0, "backup restore --without-schemas " + folder);
        assertThat(standby.versions(SUBJECT)).containsExactly("1=1");
    }

    @Test
    void shouldMirrorNoRecordBeforeItsSchema() throws Exception {
        try (SteppedMirror mirror = standby.mirrorOf(main, "*")) {
            mirror.stepGate();
            assertThat(mirror.admittedEnd("orders")).isZero();
            standby.catchUp(main, "*");
            mirror.stepGate();
            main.send("orders");
            assertThat(mirror.admittedEnd("orders")).isEqualTo(2);

            main.register("b");
            main.send("orders");

            assertThat(mirror.admittedEnd("orders")).isEqualTo(1);

            main.send(ProducerRecord.of("orders", null, new byte[1])
                    .withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
            assertThatThrownBy(() -> mirror.admittedScheduled("orders")).hasMessageContaining("wait for their schemas");
            standby.catchUp(main, "*");
            mirror.stepGate();
            assertThat(mirror.admittedScheduled("orders")).isOne();
        }
    }

    @Test
    void shouldMirrorNoMessageBeforeTheFirstSchemaOfItsSource() throws Exception {
        new StoredSchemas(main.client).deleteRegistry();
        try (SteppedMirror mirror = standby.mirrorOf(main, "orders")) {
            mirror.stepGate();
            main.register("first");
            main.send("orders");
            RetainedMessage.Builder retained = RetainedMessage.newBuilder();
            retained.getRecordBuilder().setSubject("doors.front").setValue(ByteString.copyFromUtf8("open"));
            main.client.backups().restoreRetained(List.of(retained.build().toByteArray()));

            assertThat(mirror.admittedEnd("orders")).isOne();
            assertThatThrownBy(mirror::admittedRetained).hasMessageContaining("wait for their schemas");

            mirror.stepGate();

            assertThat(mirror.admittedEnd("orders")).isEqualTo(2);
            assertThat(mirror.admittedRetained()).isOne();
        } finally {
            main.client.retained().delete("doors.front");
        }
    }

    @Test
    void shouldKeepBothRegistriesInUseIfOneTopicMoves() throws Exception {
        String from = " orders --from " + main.node.address();
        standby.catchUp(main, "orders");
        assertThat(standby.versions(SUBJECT)).containsExactly("1=1");
        main.register("b");
        assertThat(standby.run(1, "mirror verify --wait 1ms" + from)).contains("1 versions of schemas");

        standby.run(0, "mirror promote --quiet-time 1ms" + from);
        int own = standby.register("c");
        main.catchUp(standby, "orders");

        assertThat(own).isGreaterThan(JUMP);
        assertThat(main.versions(SUBJECT)).containsExactly("1=1", "2=2", "3=" + own);
        assertThat(main.register("d")).isEqualTo(3);
    }

    @Test
    void shouldFollowTheSubjectOfAMirroredTopic() throws Exception {
        main.register("b");
        standby.catchUp(main, "orders");
        main.client.schemas().deleteVersion(SUBJECT, 2, false);
        main.client.schemas().deleteVersion(SUBJECT, 2, true);
        main.register("c");

        for (SchemaCompatibility level : List.of(SchemaCompatibility.FULL, SchemaCompatibility.NONE)) {
            main.client.schemas().updateSettings(SUBJECT, SchemaSettings.of(level));
            standby.catchUp(main, "orders");
            assertThat(standby.client.schemas().settings(SUBJECT).compatibility())
                    .isEqualTo(level);
        }

        assertThat(standby.versions(SUBJECT)).containsExactly("1=1", "2=2 deleted", "3=3");
    }

    @Test
    void shouldKeepTheIdsOfBothSitesThroughAForcedPromotionAndBack() throws Exception {
        standby.catchUp(main, "*");
        assertThat(standby.register("a")).isEqualTo(1);
        assertThatThrownBy(() -> standby.register("c")).hasMessageContaining("read-only");
        int lost = main.register("b");
        main.send("orders");
        standby.run(0, "mirror promote * --force");
        int own = standby.register("c");
        standby.send("orders");

        Path saved = folder.resolve("diverged.json");
        main.run(0, "mirror demote * --save " + saved + " --from " + standby.node.address());
        main.run(0, "mirror promote * --quiet-time 1ms --from " + standby.node.address());

        assertThat(Files.readAllLines(saved)).hasSize(1);
        assertThat(main.versions(SUBJECT)).containsExactly("1=1", "2=" + own, "3=" + lost + " deleted");
        assertThat(main.register("d")).isGreaterThan(own);
    }

    @Test
    void shouldImportAndCatchUp() throws Exception {
        try (FakeRegistry source = new FakeRegistry()) {
            source.add("a list/ü", 1, 5, referringTo("z", 4));
            source.add("gone", 1, 8, referringTo("z", 2)).put("deleted", true);
            source.add("z", 2, 7, avro("a")).put("deleted", true);
            source.add("z", 4, 7, avro("a")).putObject("ruleSet").putArray("domainRules");
            ObjectNode last = source.add("z", 5, 9, avro("b"));
            source.setLevel("/config", "FULL");
            source.setLevel("/config/z", "NONE");
            assertThat(standby.run(0, "schema import " + source.url())).contains("5 new versions of 3 subjects");

            int own = standby.register("own");
            standby.client
                    .schemas()
                    .updateSettings("gone", SchemaSettings.of(SchemaMode.IMPORT), true); // as after a kill
            last.put("deleted", true);
            source.add("z", 6, 10, avro("c"));
            assertThat(standby.run(0, "schema import " + source.url() + "/")).contains("1 new versions");
            assertThat(own).isGreaterThan(JUMP);
        }

        assertThat(standby.versions("z")).containsExactly("2=7 deleted", "4=7", "5=9 deleted", "6=10");
        assertThat(standby.versions("a list/ü")).containsExactly("1=5");
        assertThat(standby.client.schemas().settings("z")).isEqualTo(SchemaSettings.of(SchemaCompatibility.NONE));
        assertThat(standby.client.schemas().effectiveSettings("gone"))
                .extracting("compatibility", "mode")
                .containsExactly(SchemaCompatibility.FULL, SchemaMode.READWRITE);
    }

    @Test
    void shouldNameWhatAnImportRefuses() throws Exception {
        try (FakeRegistry source = new FakeRegistry()) {
            source.add("taken", 1, 1, avro("x"));
            source.add(SUBJECT, 1, 2, avro("y"));
            source.add("list", 1, 3, referringTo(SUBJECT, 1));
            source.add("cycle", 1, 4, referringTo("cycle", 1));
            source.add("secret", 1, 5, avro("z"))
                    .putObject("ruleSet")
                    .putArray("domainRules")
                    .add("ENCRYPT");
            source.add("fine", 1, 6, avro("w"));

            assertThat(main.run(1, "schema import " + source.url()))
                    .contains(
                            "'taken' with id 1",
                            "has that version with id 1",
                            "'list' with id 3: it refers",
                            "'secret': version 1 has 'ruleSet'",
                            "1 new versions of 6 subjects; 5 refused");
            assertThat(main.client.schemas().settings("taken").mode()).isNull();
            assertThat(main.run(1, "schema import " + source.url() + "/other")).contains("check the URL");
            assertThat(main.run(2, "schema import " + source.url().replace("//", "//me:hunter2@")))
                    .doesNotContain("hunter2");
        }
    }
}
