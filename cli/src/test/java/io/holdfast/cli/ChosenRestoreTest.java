package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.holdfast.cli.backup.DisturbedRestore;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Restores of a chosen time or backup, and into a cluster that differs from the one of the backup. */
@Tag("ci")
class ChosenRestoreTest {
    private static final StreamConfig THREE_JOBS = StreamConfig.builder()
            .settled(SettledRetention.WORK_QUEUE)
            .recordsMax(3)
            .build();

    private static Node node;
    private static HoldfastClient client;

    @TempDir
    Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = OneNode.start(data, OneNode.newHost());
        client = HoldfastClient.connect(node.address());
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    @AfterEach
    void clear() {
        client.consumerGroups().list().forEach(group -> client.consumerGroups().delete(group.name()));
        client.exchanges()
                .queues("/")
                .forEach(queue ->
                        client.exchanges().deleteQueue("/", queue.declaration().name(), false, false));
        client.topics().list().forEach(topic -> client.topics().delete(topic.name()));
        // A deleted topic would be in the next backup, and relay its records to restored queues.
        while (!client.cluster().health().deletedHomes().isEmpty()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void shouldGoBackBeforeTrimsDeletionsAndChangesOfSettings() {
        List.of("trimmed", "deleted", "replaced", "gone").forEach(name -> create(name, "a", "b"));
        send(record("trimmed", "later").withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
        backup("create");
        write("trimmed", "lost", "c");
        client.topics().delete("gone");
        Instant at = moment();
        write("trimmed", "too late");
        create("future");
        client.topics().trim(TopicPartition.of("trimmed", 0), 3);
        client.topics()
                .updateMovingKeys("trimmed", config -> config.partitions(2).retainFor(Duration.ofHours(1)));
        List.of("deleted", "replaced").forEach(client.topics()::delete);
        create("replaced", "x");
        backup("create");
        clear();

        assertThat(backup("restore", "--at=" + at).err()).contains("no backup has the offsets 2 to 2 of trimmed/0");

        assertThat(values("trimmed")).containsExactly("a", "b", "c");
        assertThat(client.topics().get("trimmed").config())
                .isEqualTo(client.topics().get("deleted").config());
        assertThat(client.schedules().list("trimmed", "", 10).records()).hasSize(1);
        assertThat(client.topics().list()).map(Topic::name).containsExactly("deleted", "replaced", "trimmed");
        assertThat(values("deleted")).containsExactly("a", "b");
        assertThat(values("replaced")).containsExactly("a", "b");
    }

    @Test
    void shouldContinueTheConsumerGroupsOfAChosenTopic() {
        List.of("deleted", "alive").forEach(name -> create(name, "a", "b", "c"));
        client.consumerGroups().create("readers", ConsumerGroupConfig.builder().build());
        seek("deleted", 2);
        seek("alive", 1);
        backup("create");
        client.topics().delete("deleted");
        seek("alive", 3);

        assertThat(backup("restore", "--topic=deleted", "--topic=alive=then").err())
                .contains("left out the offsets of consumer group readers in alive (partition 0 at 1)");

        assertThat(client.consumerGroups().describe("readers").partitions())
                .map(one -> one.partition().topic() + " " + one.committed())
                .containsExactlyInAnyOrder("deleted 2", "alive 3");
    }

    @Test
    void shouldRelayWhatWaitedAtATimeAndInTheLaterBackup() {
        bindQueues();
        backup("create");
        fillNarrowQueue();

        restoreThisTime();

        assertQueuesGet(List.of("a", "b", "c"), List.of("a", "b", "c"));
    }

    @Test
    void shouldRelayWhatWaitedInTheEarlierBackupOnlyToTheQueueThatLacksIt() {
        bindQueues();
        fillNarrowQueue();
        backup("create");

        restoreThisTime();

        assertQueuesGet(List.of("a", "b", "c"), List.of("a", "b", "c"));
    }

    @Test
    void shouldRelayWhatWaitedBeforeTheFirstBackup() {
        bindQueues();
        fillNarrowQueue();

        restoreThisTime();

        assertQueuesGet(List.of("a", "b", "c"), List.of("a", "b", "c"));
    }

    private void restoreThisTime() {
        tick("c");
        Instant at = moment();
        tick("too late");
        restoreFromNextBackup(at);
    }

    private void restoreFromNextBackup(Instant at) {
        backup("create");
        clear();
        backup("restore", "--at=" + at);
    }

    @Test
    void shouldRelayWhatWaitedOnlyBetweenTwoBackups() {
        bindQueues();
        client.subjects().publish(Message.of("tick.a", "a")).join();
        backup("create");
        tick("b");
        Instant at = moment();
        assertNarrowQueueGets(List.of("a", "b"));
        awaitRelay();

        restoreFromNextBackup(at);

        assertQueuesGet(List.of("a", "b"), List.of("a", "b"));
    }

    @Test
    void shouldRelayWhatWaitedWithASubjectAndABindingThatTheEarlierBackupLacks() {
        bindQueues();
        client.subjects().publish(Message.of("tick.a", "a")).join();
        backup("create");
        client.topics().update("ticks", config -> config.subjects("tick.>", "listed", "former"));
        List<String> subjects = List.of("listed", "former");
        for (String subject : subjects) {
            client.exchanges().bind(Binding.toQueue("amq.topic", "narrow", subject));
            send(record("ticks", subject).withSubject(subject));
        }
        Instant at = moment();
        assertNarrowQueueGets(List.of("a", "listed", "former"));
        awaitRelay();
        client.topics().update("ticks", config -> config.subjects("tick.>", "listed"));

        restoreFromNextBackup(at);

        assertQueuesGet(List.of("a"), List.of("a", "listed", "former"));
    }

    @Test
    void shouldKeepTheMessagesOfAQueueThatTheRelayDoesNotSendAgain() {
        bindQueues();
        client.exchanges().unbind(Binding.toQueue("amq.topic", "narrow", "tick.#"));
        client.topics().update("ticks", config -> config.subjects("tick.>", "brief"));
        backup("create");
        Binding brief = Binding.toQueue("amq.topic", "wide", "brief");
        client.exchanges().bind(brief);
        client.exchanges().publish(ExchangeMessage.of("amq.topic", "brief", "by a brief binding"));
        client.exchanges().unbind(brief);
        client.exchanges().publish(ExchangeMessage.of("", "wide", "direct"));
        for (int i = 0; i < 2; i++) {
            client.exchanges().publish(ExchangeMessage.of("amq.topic", "tick.a", "same"));
        }
        send(ProducerRecord.of("ticks", new byte[] {1}, "keyed".getBytes(UTF_8))
                .withSubject("tick.b")
                .withMessageId("id")
                .withReplyTo("back")
                .withTimeToLive(Duration.ofDays(1)));
        awaitRelay();
        Instant at = moment();
        List<String> once = List.of("by a brief binding", "direct", "same", "same", "keyed");

        restoreFromNextBackup(at);

        awaitRelay();
        assertThat(values("wide")).isEqualTo(once);
        assertThat(client.exchanges().queue("/", "wide").counts().ready()).isEqualTo(once.size());
        clear();
        backup("restore", "--at=" + at, "--topic=wide");
        assertThat(values("wide")).isEqualTo(once);
    }

    @Test
    void shouldRestoreTheBindingsThatWereAddedBeforeATime() {
        bindQueues();
        backup("create");
        client.exchanges().declare(Exchange.of("between", Exchange.Type.FANOUT));
        client.exchanges().declare(QueueDeclaration.of("newer"));
        List<Binding> added = List.of(
                Binding.toExchange("amq.topic", "between", "tick.#"),
                Binding.toQueue("between", "newer", ""),
                Binding.toQueue("amq.direct", "wide", "key"));
        added.forEach(client.exchanges()::bind);
        send(record("ticks", "a").withSubject("tick.a"));
        awaitRelay();
        Instant at = moment();
        backup("create");
        clear();
        client.exchanges().deleteExchange("/", "between", false);

        assertThat(backup("restore", "--at=" + at).err()).contains("exchange amq.direct to queue wide");

        assertThat(client.exchanges().bindings("/")).containsAll(added);
        awaitRelay();
        assertThat(values("newer")).containsExactly("a");
        client.exchanges().deleteExchange("/", "between", false);
    }

    @Test
    void shouldRelayWhatWaitedInAChosenTopicOrSayThatItIsLeftOut() {
        bindQueues();
        fillNarrowQueue();
        backup("create");
        clear();

        backup("restore", "--topic=ticks", "--topic=narrow", "--topic=wide");
        String renamed = backup("restore", "--topic=ticks=copy").err();

        assertQueuesGet(List.of("a", "b"), List.of("a", "b"));
        assertThat(List.of(
                        renamed,
                        backup("restore", "--topic=narrow=other", "--plan").err()))
                .allMatch(notes -> notes.contains("from offset 1. No queue gets them without --topic ticks"));
    }

    private static void bindQueues() {
        client.topics().create("ticks", TopicConfig.builder().subjects("tick.>").build());
        client.exchanges().declare(QueueDeclaration.of("wide"));
        client.exchanges()
                .declare(QueueDeclaration.of("narrow")
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        List.of("wide", "narrow")
                .forEach(name -> client.exchanges().bind(Binding.toQueue("amq.topic", name, "tick.#")));
    }

    private static void fillNarrowQueue() {
        client.subjects().publish(Message.of("tick.a", "a")).join();
        tick("b");
    }

    /** Returns when the partition has stored that only the narrow queue lacks the record. */
    private static void tick(String value) {
        send(record("ticks", value).withSubject("tick.a"));
        while (!hasRelayPassed(client.mirrors().describe("ticks").partitions().get(0))) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static boolean hasRelayPassed(MirroredTopic.Partition partition) {
        RelayCut cut = assertDoesNotThrow(() -> RelayCut.parseFrom(partition.relayState()));
        return !cut.hasRow()
                || (cut.getRow().getProgress().getPassedOffset() == partition.end()
                        && !cut.getQueueTopicsMap().containsValue("wide"));
    }

    private static void awaitRelay() {
        while (!client.mirrors()
                .describe("ticks")
                .partitions()
                .get(0)
                .unrelayed()
                .isEmpty()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** A new record follows all that the relay had to do. */
    private static void assertQueuesGet(List<String> wide, List<String> narrow) {
        tick("new");
        assertThat(values("wide"))
                .isEqualTo(Stream.concat(wide.stream(), Stream.of("new")).toList());
        assertNarrowQueueGets(Stream.concat(narrow.stream(), Stream.of("new")).toList());
    }

    private static void assertNarrowQueueGets(List<String> values) {
        QueueLeases leases = client.queueLeases("narrow", "declared", "worker");
        for (String value : values) {
            assertThat(leases.poll(1, Duration.ofSeconds(30), Duration.ofHours(1)))
                    .map(one -> new String(one.record().value(), UTF_8))
                    .containsExactly(value);
        }
    }

    private static void seek(String topic, long offset) {
        client.consumerGroups().seek("readers", List.of(new SeekTarget(topic, 0, Position.offset(offset), "")));
    }

    @Test
    void shouldRestoreEachTransactionWholeOrNotAtAll() {
        List.of("t", "u").forEach(name -> create(name));
        Instant at;
        try (Producer producer = client.newTransactionalProducer(
                new TransactionSettings("p", Duration.ofMinutes(10)), ProducerSettings.DEFAULT)) {
            Transaction aroundBackup = producer.beginTransaction();
            aroundBackup.send(record("t", "1")).join();
            backup("create");
            aroundBackup.send(record("u", "1")).join();
            aroundBackup.commit();
            Transaction aroundTime = producer.beginTransaction();
            aroundTime.send(record("t", "2")).join();
            write("t", "plain");
            at = moment();
            aroundTime.send(record("u", "2")).join();
            aroundTime.commit();
        }
        backup("create");
        clear();

        assertThat(backup("restore", "--at=" + at).err()).contains("left out the transactions of 1 producers");
        backup("restore", "--at=" + at, "--split-transactions", "--topic=t=t2", "--topic=u=u2");

        assertThat(values("t")).containsExactly("1", "plain");
        assertThat(values("u")).containsExactly("1");
        assertThat(values("t2")).containsExactly("1", "2", "plain");
    }

    @Test
    void shouldNotCountALongGapAfterARestore() {
        new StoredRestore(client).write();
        assertThat(new String(backup("create").out(), UTF_8)).contains("2 topics, 18 records");
        clear();

        backup("restore");

        new StoredRestore(client).assertKept();
    }

    @Test
    void shouldNotGiveANewQueueThePositionOfTheOneThatItReplaced() {
        client.exchanges().declare(QueueDeclaration.of("jobs"));
        String group = client.exchanges().queues("/").get(0).group();
        write("jobs", "a", "b");
        client.queueGroups().seek("jobs", group, List.of(0), Position.latest());
        backup("create");
        clear();
        List.of("jobs", "more").forEach(name -> client.exchanges().declare(QueueDeclaration.of(name)));
        write("jobs", "x");
        Instant at = moment();
        backup("create");
        clear();

        backup("restore", "--at=" + at);

        assertThat(client.exchanges().queues("/")).hasSize(2);
        assertThat(client.queueGroups()
                        .describe("jobs", group)
                        .partitions()
                        .get(0)
                        .floor())
                .isZero();
        assertThat(values("jobs")).containsExactly("x");
    }

    @Test
    void shouldLeaveASubjectToTheTopicThatTookItOver() {
        client.topics()
                .create("old", TopicConfig.builder().subjects("a.>", "b.>").build());
        backup("create");
        client.topics().update("old", config -> config.subjects("b.>"));
        client.topics().create("new", TopicConfig.builder().subjects("a.*").build());
        Instant at = moment();
        backup("create");
        clear();

        backup("restore", "--at=" + at);

        assertThat(client.topics().get("old").config().subjects()).containsExactly("b.>");
        assertThat(client.topics().get("new").config().subjects()).containsExactly("a.*");
    }

    @Test
    void shouldRestoreAListedBackupAlthoughALaterOneIsDamaged() throws IOException {
        create("t", "a");
        backup("create");
        write("t", "b");
        backup("create");
        List<String> listed = CommandRun.output("backup", "list", folder.toString(), "-o", "json")
                .lines()
                .toList();
        String first = new ObjectMapper().readTree(listed.get(0)).get("time").asString();
        String second = new ObjectMapper().readTree(listed.get(1)).get("id").asString();
        backup("restore", "--at=" + first, "--topic=t=then");
        Files.writeString(folder.resolve("backups/" + second + ".json"), "{");

        assertThat(CommandRun.of("backup", "verify", folder.toString()).code()).isOne();
        CommandRun.output("backup", "verify", folder.toString(), "--backup=" + first);
        backup("restore", "--backup=" + first, "--topic=t=copy");

        assertThat(values("copy")).containsExactly("a").isEqualTo(values("then"));
    }

    @Test
    void shouldFindWhatARestoreRefusesBeforeItChangesAnything() throws IOException {
        create("t", "a");
        client.queueGroups()
                .create("t", "g", QueueGroupConfig.builder().failuresMax(77).build());
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "failures-max", "unknown-setting");

        assertThat(CommandRun.of("backup", "verify", folder.toString()).code()).isOne();
        assertThat(run("backup", "restore", folder.toString()).err()).contains("unknown-setting");
        assertThat(client.topics().list()).isEmpty();
    }

    @Test
    void shouldRestoreIntoFewerNodesAndAboveALoweredMessageSize() throws IOException {
        client.topics()
                .create(
                        "t",
                        TopicConfig.builder()
                                .replicas(1)
                                .maxMessageBytes(2_000_000)
                                .build());
        send(record("t", "x".repeat(1_500_000)).withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
        TopicConfig lowered = client.topics()
                .update("t", config -> config.maxMessageBytes(10_000))
                .config();
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "\"replicas\" : 1", "\"replicas\" : 3");

        assertThat(backup("restore").err()).contains("gets 1 of its 3 replicas");

        assertThat(client.topics().get("t").config()).isEqualTo(lowered);
        assertThat(client.schedules().list("t", "", 10).records()).hasSize(1);
    }

    @Test
    void shouldGoOnWhenAQueueExpiresDuringTheRestore() throws IOException {
        client.exchanges().declare(QueueDeclaration.of("brief").withArguments(Map.of("x-expires", 987_654_321)));
        for (int i = 0; i < 300; i++) {
            client.exchanges()
                    .bind(new Binding("/", "amq.direct", DestinationType.QUEUE, "brief", "key " + i, Map.of()));
        }
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "987654321", "200");

        backup("restore");

        while (!client.topics().list().isEmpty()) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void shouldRestoreTheOtherOffsetsAndTheWaitingRecordsWhenATopicVanishes() throws IOException {
        bindQueues();
        fillNarrowQueue();
        client.consumerGroups().create("both", ConsumerGroupConfig.builder().build());
        for (String topic : List.of("gone", "kept")) {
            create(topic, "a", "b");
            client.consumerGroups().seek("both", List.of(new SeekTarget(topic, 0, Position.offset(1), "")));
        }
        send(record("kept", "later").withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
        backup("create");
        client.consumerGroups().delete("both");
        clear();

        DisturbedRestore.run(client, folder, () -> client.topics().delete("gone"));

        var restored = client.consumerGroups().describe("both").partitions();
        client.consumerGroups().delete("both");
        assertThat(restored)
                .map(one -> one.partition().topic() + " " + one.committed())
                .containsExactly("kept 1");
        assertQueuesGet(List.of("a", "b"), List.of("a", "b"));
    }

    @Test
    void shouldRefuseClientsUntilItEndsAndContinueWithALaterBackup() {
        TopicConfig config = client.topics()
                .create(
                        "t",
                        TopicConfig.builder()
                                .subjects("a.>")
                                .retainFor(Duration.ofDays(1))
                                .build())
                .config();
        write("t", "a");
        send(record("t", "later").withDeliverAt(Instant.now().plus(Duration.ofDays(1))));
        backup("create");
        client.schedules()
                .cancel(
                        "t",
                        List.of(client.schedules()
                                .list("t", "", 1)
                                .records()
                                .get(0)
                                .id()));
        write("t", "b");
        backup("create");
        clear();

        assertThatThrownBy(() -> DisturbedRestore.run(
                        client, folder, () -> client.topics().get("missing")))
                .isInstanceOf(IOException.class);

        assertThat(client.topics().get("t").config()).isEqualTo(config);
        assertThatThrownBy(() -> write("t", "early")).hasMessageContaining("read-only");

        backup("restore", "--resume");

        write("t", "c");
        assertThat(values("t")).containsExactly("a", "b", "c");
        assertThat(succeed("mirror", "status").out()).asString(UTF_8).doesNotContain("promoted");
    }

    @Test
    void shouldRefuseLimitsThatDeleteRestoredRecordsUntilAFlagDecides() throws IOException {
        client.topics()
                .create("t", TopicConfig.builder().retainBytes(987_654_321).build());
        client.topics()
                .create(
                        "young",
                        TopicConfig.builder().retainFor(Duration.ofDays(1)).build());
        write("young", "a");
        client.backups()
                .restore(
                        TopicPartition.of("t", 0),
                        0,
                        List.of(StoredRestore.batch(0, 1000), StoredRestore.batch(1, 2000)));
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "\"retain-bytes\" : 987654321", "\"retain-for\" : \"7d\"");

        assertThat(refusedRestore())
                .contains("topic t keeps records for 168h", "--keep-records", "--apply-retention")
                .doesNotContain("young");
        backup("restore", "--topic=t=aged", "--apply-retention");
        await(() -> client.topics().offset(TopicPartition.of("aged", 0), Position.earliest()) == 2);
        assertThat(backup("restore", "--topic=t", "--keep-records").err())
                .contains("holdfast topic update t --retain-for 168h");

        assertThat(client.topics().get("t").config().retainFor()).isNull();
        assertThat(values("t")).hasSize(2);
    }

    /** Returns the refusal, which has changed nothing. */
    private String refusedRestore() {
        CommandRun refused = run("backup", "restore", folder.toString());
        assertThat(refused.code()).isEqualTo(3);
        assertThat(client.topics().list()).isEmpty();
        return refused.err();
    }

    @Test
    void shouldRefuseToRestoreMoreBytesThanATopicKeeps() throws IOException {
        client.topics()
                .create("t", TopicConfig.builder().retainBytes(987_654_321).build());
        write("t", "x".repeat(1_000), "y".repeat(1_000));
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "987654321", "1500");

        assertThat(refusedRestore()).contains("topic t keeps 1500 bytes");
    }

    @Test
    void shouldKnowTheMessageIdsOfKeptDeletedAndScheduledRecordsAfterARestore() {
        Duration day = Duration.ofDays(1);
        client.topics().create("t", TopicConfig.builder().dedupWindow(day).build());
        ProducerRecord scheduled =
                withId("scheduled").withDeliverAt(Instant.now().plus(day));
        List.of(withId("deleted"), withId("kept"), scheduled).forEach(ChosenRestoreTest::send);
        client.topics().trim(TopicPartition.of("t", 0), 1);
        backup("create");
        send(withId("before"));
        Instant at = moment();
        send(withId("after"));
        backup("create");
        clear();

        backup("restore", "--at=" + at);

        Stream.of("deleted", "kept", "scheduled", "before", "after").forEach(id -> send(withId(id)));
        assertThat(values("t")).containsExactly("kept", "before", "after");
    }

    private static ProducerRecord withId(String id) {
        return record("t", id).withMessageId(id);
    }

    @Test
    void shouldCountOnlyNewRecordsForTheSizeLimitOfACompactedCopy() throws IOException {
        backUpReplacedRecords();

        backup("restore");

        assertThat(client.topics().get("larger").config().retainBytes()).isEqualTo(3_000);
        send(ProducerRecord.of("larger", new byte[] {3}, new byte[2_000]));
        assertThat(client.mirrors().retainedFrom("larger")).containsExactly(0L);
        send(ProducerRecord.of("larger", new byte[] {4}, new byte[2_000]));
        await(() -> firstOffset(client) == 5);
        assertThat(values("larger")).hasSize(1);
    }

    @Test
    void shouldCountTheRecordsOfACopyForItsSizeLimitOnceItIsCompacted(@TempDir Path data) throws Exception {
        backUpReplacedRecords();
        try (Node other = OneNode.start(data, OneNode.newHost(), "storage.compaction-lag=1s");
                HoldfastClient restored = HoldfastClient.connect(other.address())) {
            CommandRun.output("backup", "restore", folder.toString(), "-a", other.address());
            Duration soon = Duration.ofSeconds(1);

            restored.topics()
                    .update(
                            "larger",
                            config -> config.compaction(new Compaction(Duration.ZERO, soon, soon))
                                    .retainBytes(1_500));

            await(() -> firstOffset(restored) > 0);
            assertThat(StoredState.values(restored, "larger")).hasSize(1);
        }
    }

    /** Two topics with two keys in four records. Those of the topic "larger" exceed its limit. */
    private void backUpReplacedRecords() throws IOException {
        Map.of("larger", 987_654_321L, "fitting", 1_000_000L).forEach((topic, bytes) -> {
            client.topics()
                    .create(
                            topic,
                            TopicConfig.builder()
                                    .compaction(new Compaction(Duration.ofHours(1), null, null))
                                    .retainBytes(bytes)
                                    .build());
            for (byte key : new byte[] {1, 2, 2, 2}) {
                send(ProducerRecord.of(topic, new byte[] {key}, new byte[1_000]));
            }
        });
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "987654321", "3000");
    }

    @Test
    void shouldKeepTheLimitAndTheWaitingJobOfAStreamWithFinishedJobs() {
        Instant at = backUpFinishedJobs();

        backup("restore", "--at=" + at);

        assertThat(client.topics().get("work").config().stream()).isEqualTo(THREE_JOBS);
        write("work", "f", "g", "h");
        assertThat(client.streams().describe("work").firstOffset()).isZero();

        for (int i = 0; i < 6; i++) { // the original would have removed all older jobs too
            write("work", "new");
        }
        await(() -> client.streams().describe("work").records() == 3);
    }

    @Test
    void shouldKeepTheWaitingJobInTheCopyOfAStreamWithFinishedJobs() {
        backup("restore", "--at=" + backUpFinishedJobs());
        backup("create");
        clear();

        backup("restore");

        write("work", "f");
        assertThat(client.streams().describe("work").firstOffset()).isZero();
    }

    @Test
    void shouldKeepTheWaitingJobInTheCopyOfAStreamThatExceedsTheLimitOfOneSubject() throws IOException {
        StreamConfig jobs = StreamConfig.builder()
                .settled(SettledRetention.WORK_QUEUE)
                .subjectRecordsMax(987_654_321)
                .build();
        for (String topic : List.of("over", "within")) {
            client.topics()
                    .create(
                            topic,
                            TopicConfig.builder().subjects(List.of(topic + ".*")).stream(jobs)
                                    .build());
            for (char subject : (topic.equals("over") ? "aaaab" : "aaabb").toCharArray()) {
                send(record(topic, "job").withSubject(topic + "." + subject));
            }
        }
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "987654321", "3");

        assertThat(backup("restore").out())
                .asString(UTF_8)
                .contains("holdfast topic update over --retain-per-subject 3")
                .doesNotContain("update within");

        send(record("over", "job").withSubject("over.a"));
        assertThat(client.streams().describe("over").firstOffset()).isZero();
    }

    @Test
    void shouldRemoveTheSizeLimitOfATopicThatWasCompactedInAnEarlierBackup() throws IOException {
        Compaction compaction = new Compaction(Duration.ofHours(1), null, null);
        client.topics()
                .create(
                        "table",
                        TopicConfig.builder()
                                .compaction(compaction)
                                .retainBytes(987_654_321)
                                .build());
        for (byte key : new byte[] {1, 2, 2, 2}) {
            send(ProducerRecord.of("table", new byte[] {key}, new byte[1_000]));
        }
        backup("create");
        client.topics().update("table", config -> config.compaction(null));
        backup("create");
        clear();
        ResumedRestoreTest.replaceInBackup(folder, "987654321", "3000");

        assertThat(backup("restore").err()).contains("holdfast topic update table --retain-bytes 3000");

        assertThat(client.topics().get("table").config().retainBytes()).isZero();
    }

    @Test
    void shouldRefuseABackupThatCanHaveMissedTombstonesUnderEarlierSettings() {
        Compaction forgetful =
                Compaction.builder().keepTombstones(Duration.ofMillis(1)).build();
        client.topics()
                .create("table", TopicConfig.builder().compaction(forgetful).build());
        backup("create");

        for (Compaction later : Arrays.asList(
                null, Compaction.builder().keepTombstones(Duration.ofDays(1)).build())) {
            client.topics().update("table", config -> config.compaction(later));
            assertThat(run("backup", "create", folder.toString()).err()).contains("deletions may be missing");
        }
    }

    @Test
    void shouldApplyTheLimitOfAStreamAtOnceAfterTheRestoreOfOneBackup() {
        backUpFinishedJobs();

        backup("restore");

        write("work", "f");
        assertThat(client.streams().describe("work").records()).isEqualTo(3);
    }

    @Test
    void shouldKeepTheWaitingJobOfAQueueThatDropsItsOldest() {
        client.topics().create("work", TopicConfig.builder().build());
        client.queueGroups()
                .create("work", "g", QueueGroupConfig.builder().backlogMax(3L).build());

        backup("restore", "--at=" + backUpFinishedJobs(() -> true));

        assertThat(client.queueLeases("work", "g", "worker").poll(10, Duration.ofSeconds(30), null))
                .hasSize(5);
    }

    private Instant backUpFinishedJobs() {
        client.topics().create("work", TopicConfig.builder().stream(THREE_JOBS).build());
        client.queueGroups().create("work", "g", QueueGroupConfig.builder().build());
        return backUpFinishedJobs(() -> client.streams().describe("work").records() == 1);
    }

    /** Returns a time between two backups. The first job waits, and two others were finished and replaced since the first backup. */
    private Instant backUpFinishedJobs(BooleanSupplier hasRoom) {
        write("work", "a", "b", "c");
        backup("create");
        QueueLeases leases = client.queueLeases("work", "g", "worker");
        leases.poll(3, Duration.ofSeconds(30), null).stream()
                .skip(1)
                .forEach(job -> leases.settle(job, Settlement.Outcome.ACCEPT, null, ""));
        await(hasRoom);
        write("work", "d", "e");
        Instant at = moment();
        backup("create");
        clear();
        return at;
    }

    /** A reader would fail if retention deleted its first record meanwhile. */
    private static long firstOffset(HoldfastClient of) {
        return of.topics().offset(TopicPartition.of("larger", 0), Position.earliest());
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void shouldKeepTheSizeLimitOfACompactedTopicThatExceedsOnlyItsAgeLimit() {
        client.topics()
                .create(
                        "aged",
                        TopicConfig.builder()
                                .compaction(new Compaction(Duration.ofHours(1), null, null))
                                .retainFor(Duration.ofSeconds(1))
                                .retainBytes(1_000_000)
                                .protectUnsettled(true)
                                .build());
        client.queueGroups().create("aged", "holder", QueueGroupConfig.builder().build());
        write("aged", "old");
        backup("create");
        while (client.mirrors().retainedFrom("aged").get(0) == 0) {
            LockSupport.parkNanos(20_000_000);
        }
        clear();

        backup("restore", "--apply-retention");

        assertThat(client.topics().get("aged").config().retainBytes()).isEqualTo(1_000_000);
    }

    @Test
    void shouldSendTheLettersOfADeletedGroupOfAWorkQueueThatHasANewGroup() {
        client.topics()
                .create(
                        "t",
                        TopicConfig.builder()
                                .settled(SettledRetention.WORK_QUEUE)
                                .build());
        create("letters");
        client.mirrors().demote(client.mirrors().describe("letters").status());
        write("t", "a");
        client.queueGroups()
                .create(
                        "t",
                        "old",
                        QueueGroupConfig.builder().deadLetterTopic("letters").build());
        QueueLeases leases = client.queueLeases("t", "old", "worker");
        leases.settle(leases.poll(1, Duration.ofSeconds(30), null).get(0), Settlement.Outcome.REJECT, null, "");
        client.queueGroups().delete("t", "old");
        client.queueGroups().create("t", "new", QueueGroupConfig.builder().build());
        backup("create");
        clear();
        // The original letter outlives its topic, and would go to the restored topic of letters too.
        while (!client.cluster().health().drainingGroups().isEmpty()) {
            LockSupport.parkNanos(10_000_000);
        }
        clear();

        backup("restore");

        assertThat(client.queueGroups().list("t")).map(QueueGroup::name).containsExactly("new");
        while (values("letters").isEmpty()) {
            LockSupport.parkNanos(10_000_000);
        }
        assertThat(values("letters")).containsExactly("a");
    }

    @Test
    void shouldRestoreTheExcludedPartitionsOfAGroup() {
        client.topics().create("t", 3, 1);
        client.queueGroups()
                .create(
                        "t",
                        "g",
                        QueueGroupConfig.builder()
                                .excludedPartitions(List.of(2, 0, 2, 9))
                                .build());
        backup("create");
        clear();

        backup("restore");

        assertThat(client.queueGroups().get("t", "g").config().excludedPartitions())
                .containsExactly(0, 2);
    }

    @Test
    void shouldNotResumeALastingTopicInAnEphemeralOne() {
        create("t", "a");
        backup("create");
        client.topics().create("brief", TopicConfig.builder().ephemeral(true).build());

        assertThat(run("backup", "restore", folder.toString(), "--topic=t=brief", "--resume")
                        .err())
                .contains("not from this backup");
    }

    @Test
    void shouldResumeAfterNewRecordsButNotInAnotherTopic() {
        create("t", "a", "b");
        backup("create");
        backup("restore", "--topic=t=copy");
        write("copy", "new");
        create("other", "x");

        backup("restore", "--topic=t=copy", "--resume");
        assertThat(run("backup", "restore", folder.toString(), "--topic=t=other", "--resume")
                        .err())
                .contains("not from this backup");

        assertThat(values("copy")).containsExactly("a", "b", "new");
        assertThat(values("other")).containsExactly("x");
    }

    @Test
    void shouldKeepOffsetsAndTimesOfSingleRecordsOnANodeWithSmallLimits(@TempDir Path data) throws Exception {
        create("t");
        TopicPartition partition = TopicPartition.of("t", 0);
        long end = client.backups()
                .restore(
                        partition,
                        3,
                        LongStream.range(0, 8192)
                                .mapToObj(i -> StoredRestore.batch(5 + i + i / 3000, 1000 + i / 2000))
                                .toList());
        client.backups().skip(partition, end, 5_000_000_000L, 0);
        write("t", "last");
        backup("create");

        try (Node small =
                        OneNode.start(data, OneNode.newHost(), "limits.batch-size=64KiB", "limits.record-size=32KiB");
                HoldfastClient restored = HoldfastClient.connect(small.address())) {
            CommandRun.output("backup", "restore", folder.toString(), "-a", small.address());

            assertThat(StoredRestore.places(restored, "t"))
                    .hasSize(8193)
                    .contains("8198 at 1004")
                    .isEqualTo(StoredRestore.places(client, "t"));
        }
    }

    /** A time after all earlier changes, and before all later ones. */
    private static Instant moment() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() <= now + 1) {
            Thread.onSpinWait();
        }
        return Instant.ofEpochMilli(now + 1);
    }

    private static void create(String topic, String... values) {
        client.topics().create(topic, 1, 1);
        write(topic, values);
    }

    private static void write(String topic, String... values) {
        Stream.of(values).forEach(value -> send(record(topic, value)));
    }

    private static void send(ProducerRecord record) {
        try (Producer producer = client.newProducer()) {
            producer.send(record).join();
        }
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }

    private static List<String> values(String topic) {
        return StoredState.values(client, topic);
    }

    private CommandRun backup(String command, String... options) {
        return succeed(Stream.concat(Stream.of("backup", command, folder.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private static CommandRun succeed(String... arguments) {
        CommandRun run = run(arguments);
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    private static CommandRun run(String... arguments) {
        return CommandRun.of(Stream.concat(Stream.of(arguments), Stream.of("-a", node.address()))
                .toArray(String[]::new));
    }
}
