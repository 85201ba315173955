package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.BackupCut;
import io.holdfast.client.Binding;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupAdmin;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Credentials;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupAdmin;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second site: what it copies, and the ways to it and back. */
@Tag("both-engines")
class MirrorIT {
    private static MirrorSite first;
    private static MirrorSite second;

    @BeforeAll
    static void start() throws IOException {
        first = new MirrorSite(EmbeddedCluster.start(1, List.of()));
        second = new MirrorSite(EmbeddedCluster.start(3, List.of()));
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
    }

    @Test
    void shouldCopyRecordsSettingsSplitsAndTrimsWithTwoMirrors() throws Exception {
        first.client()
                .topics()
                .create(
                        "orders",
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(1)
                                .partitioner(Partitioner.RANGES)
                                .build());
        first.send("orders", "a", "b", "c");
        try (Producer producer = first.client().newTransactionalProducer("aborter");
                Transaction aborted = producer.beginTransaction()) {
            aborted.send(ProducerRecord.of("orders", null, new byte[1])).join();
        }
        assertThat(second.run(0, "mirror run --plan orders --from " + first.address()))
                .contains("would create the mirror orders");
        assertThat(second.client().topics().list("orders")).isEmpty();

        try (var one = second.mirror(first, "orders*");
                var other = second.mirror(first, "orders*")) {
            second.awaitEqual(first, "orders");
            first.client().topics().trim(TopicPartition.of("orders", 0), 2);
            first.client()
                    .topics()
                    .update("orders", config -> config.partitions(3).retainFor(Duration.ofDays(3)));
            first.send(
                    "orders", IntStream.range(0, 500).mapToObj(i -> "key" + i).toArray(String[]::new));
            first.client().topics().create("orders-late", 1, 1);
            first.send("orders-late", "x");

            second.awaitEqual(first, "orders");
            second.awaitEqual(first, "orders-late");
            assertThat(second.client().mirrors().describe("orders").definition())
                    .isEqualTo(first.client().mirrors().describe("orders").definition());
            assertThatThrownBy(() -> second.send("orders", "own")).hasMessageContaining("read-only mirror");
            assertThatThrownBy(() -> second.client().topics().trim(TopicPartition.of("orders", 0), 3))
                    .hasMessageContaining("read-only mirror");
            assertThatThrownBy(() -> second.client().topics().update("orders", config -> config.partitions(4)))
                    .hasMessageContaining("read-only mirror");
            assertThat(second.cluster().metrics(2)).contains("holdfast_mirror_lag_seconds{topic=\"orders\"}");

            second.promote(first, "orders");
        }
        second.send("orders", IntStream.range(0, 500).mapToObj(i -> "key" + i).toArray(String[]::new));
        assertThat(second.records("orders").stream()
                        .map(one -> one.partition() + new String(one.key(), UTF_8))
                        .distinct())
                .as("each key in one partition")
                .hasSize(501);
    }

    @Test
    void shouldKeepAppendTimesAndServeAGroupOfItsOwn() throws Exception {
        first.client().topics().create("times", 1, 1);
        first.send("times", "a");
        copy("times");
        first.send("times", "b");
        second.client()
                .queueGroups()
                .create(
                        "times",
                        "local",
                        QueueGroupConfig.builder().start(Position.earliest()).build());
        assertThat(second.run(0, "consume times --queue local -n 1 --follow")).contains("a");

        copy("times");

        assertThat(second.records("times"))
                .extracting(ReceivedRecord::appendTimeMs)
                .isEqualTo(first.records("times").stream()
                        .map(ReceivedRecord::appendTimeMs)
                        .toList());
        assertThat(second.run(0, "consume times --queue local -n 1 --follow")).contains("b");
    }

    private static void copy(String topic) throws Exception {
        try (var mirror = second.mirror(first, topic)) {
            second.awaitEqual(first, topic);
        }
    }

    @Test
    void shouldMoveAQueueAndBackWithoutALossOrARepetition() throws Exception {
        ExchangeAdmin exchanges = first.client().exchanges();
        exchanges.declare(Exchange.of("shop", Exchange.Type.DIRECT));
        exchanges.declare(QueueDeclaration.of("jobs"));
        exchanges.bind(Binding.toQueue("shop", "jobs", "old"));
        first.send("jobs", "left", "done", "bad", "open");
        copy("jobs");
        assertThat(work(first, 4)).containsExactly("left", "done", "bad", "open");
        exchanges.unbind(Binding.toQueue("shop", "jobs", "old"));
        exchanges.bind(Binding.toQueue("shop", "jobs", "new"));
        try (Producer producer = first.client().newProducer()) {
            producer.send(ProducerRecord.of("jobs", null, new byte[1])
                            .withDeliverAt(Instant.now().plusSeconds(3600)))
                    .join();
        }

        assertThat(second.promote(first, "jobs")).contains("promoted topic jobs,", "moved 1 scheduled");

        assertThatThrownBy(() -> exchanges.publish(ExchangeMessage.of("shop", "new", "late")))
                .hasMessageContaining("read-only mirror");
        assertThat(first.run(0, "consume jobs --queue declared")).isEmpty();
        assertThat(second.client().exchanges().publish(ExchangeMessage.of("shop", "old", "lost")))
                .isFalse();
        assertThat(second.client().exchanges().publish(ExchangeMessage.of("shop", "new", "done too")))
                .isTrue();
        assertThat(work(second, 3)).containsExactly("left", "open", "done too");

        first.promote(second, "jobs");

        assertThat(first.run(0, "consume jobs --queue declared").lines()).containsExactly("left", "open");
        assertThat(first.client().schedules().list("jobs", "", 10).records()).hasSize(1);
        assertThat(second.client().schedules().list("jobs", "", 10).records()).isEmpty();
    }

    @Test
    void shouldRelayWaitingRecordsOfFormerSubjectsAfterAPromotion() throws Exception {
        first.client()
                .topics()
                .create("relay-from", TopicConfig.builder().subjects("tick.>").build());
        ExchangeAdmin exchanges = first.client().exchanges();
        exchanges.declare(QueueDeclaration.of("relay-to")
                .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        exchanges.bind(Binding.toQueue("amq.topic", "relay-to", "tick.#"));
        exchanges.publish(ExchangeMessage.of("", "relay-to", "done first"));
        try (Producer producer = first.client().newProducer()) {
            producer.send(ProducerRecord.of("relay-from", null, "done later".getBytes(UTF_8))
                            .withSubject("tick.a"))
                    .join();
        }
        first.client().topics().update("relay-from", config -> config.subjects("tock.>"));
        copy("relay-from");
        copy("relay-to");

        second.promote(first, "relay-*");

        assertThat(second.run(0, "consume relay-to --queue declared -n 1")).contains("done first");
        assertThat(second.run(0, "consume relay-to --queue declared -n 1")).contains("done later");
    }

    @Test
    void shouldPromoteAfterADeletedHomeHasDrainedAndKeepARemovedBinding() throws Exception {
        ExchangeAdmin exchanges = first.client().exchanges();
        for (String name : List.of("drain-deleted", "drain-unbound")) {
            first.client()
                    .topics()
                    .create(name, TopicConfig.builder().subjects(name).build());
            exchanges.declare(QueueDeclaration.of(name + "-to")
                    .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
            exchanges.bind(Binding.toQueue("amq.topic", name + "-to", name));
            exchanges.publish(ExchangeMessage.of("", name + "-to", "done first"));
            try (Producer producer = first.client().newProducer()) {
                producer.send(ProducerRecord.of(name, null, "done later".getBytes(UTF_8)))
                        .join();
            }
            exchanges.unbind(Binding.toQueue("amq.topic", name + "-to", name));
        }
        first.client().topics().delete("drain-deleted");
        for (String topic : List.of("drain-unbound", "drain-unbound-to", "drain-deleted-to")) {
            copy(topic);
        }

        second.run(1, "mirror promote drain-* --timeout 1s --from " + first.address());
        assertThat(first.client()
                        .mirrors()
                        .describe("drain-deleted-to")
                        .status()
                        .isReadOnly())
                .isFalse();
        assertThat(work(first, "drain-deleted-to", "declared", 1)).containsExactly("done first");
        second.promote(first, "drain-*");

        assertThat(work(second, "drain-deleted-to", "declared", 1)).containsExactly("done later");
        assertThat(work(second, "drain-unbound-to", "declared", 2)).containsExactly("done first", "done later");
    }

    private static List<String> work(MirrorSite site, int count) {
        return work(site, "jobs", "declared", count);
    }

    /** Accepts values that begin with "done", rejects those with "bad", and releases the others. */
    private static List<String> work(MirrorSite site, String topic, String group, int count) {
        List<String> values = new ArrayList<>();
        try (QueueConsumer consumer = site.client()
                .newQueueConsumer(QueueSettings.builder(topic, group).build())) {
            for (QueueDelivery one :
                    Stream.generate(() -> consumer.poll(PATIENCE)).limit(count).toList()) {
                String value = new String(one.record().value(), UTF_8);
                values.add(value);
                (value.startsWith("done") ? one.accept() : value.startsWith("bad") ? one.reject("test") : one.release())
                        .join();
            }
        }
        return values;
    }

    @Test
    void shouldWriteEachDeadLetterOnceAndRedriveItOnTheOtherSite() throws Exception {
        first.client().topics().create("mail", 1, 1);
        first.client()
                .queueGroups()
                .create("mail", "send", QueueGroupConfig.builder().build());
        reject(first, "bad1", 1);
        copy("mail");
        second.promote(first, "mail");
        reject(second, "bad2", 2);
        first.promote(second, "mail");
        reject(first, "bad3", 3);

        DeadLetters letters = first.client().deadLetters("mail", "send");
        letters.redrive(letters.list());

        assertThat(first.values("mail.send.dlq")).containsExactly("bad1", "bad2", "bad3");
        assertThat(first.run(0, "consume mail --queue send").lines()).containsExactly("bad1", "bad2", "bad3");
    }

    private static void reject(MirrorSite site, String value, int letters) {
        site.send("mail", value);
        assertThat(work(site, "mail", "send", 1)).containsExactly(value);
        await("the dead letter", PATIENCE, () -> site.values("mail.send.dlq").size() >= letters);
    }

    @Test
    void shouldCopyOffsetsUntilTheGroupMovesOnTheTarget() throws Exception {
        first.client().topics().create("clicks", 1, 1);
        first.send("clicks", "a", "b", "c");
        for (String group : List.of("copied", "early")) {
            first.client()
                    .consumerGroups()
                    .create(group, ConsumerGroupConfig.builder().build());
            seek(first, group, 2);
        }
        try (var mirror = second.mirror(first, "clicks")) {
            await(
                    "the offsets",
                    PATIENCE,
                    () -> offsets("copied").equals(List.of(2L))
                            && offsets("early").equals(List.of(2L)));
        }
        MirrorStatus outdated = second.client().mirrors().describe("clicks").status();
        seek(second, "early", 3);
        seek(first, "early", 1);
        seek(first, "copied", 0);

        second.promote(first, "clicks");

        assertThatThrownBy(() -> second.client()
                        .mirrors()
                        .copyOffsets(
                                outdated,
                                first.client()
                                        .consumerGroups()
                                        .describe("copied")
                                        .group(),
                                List.of(new BackupCut.Offset(0, 0, 2, ""))))
                .hasMessageContaining("another role");
        assertThat(offsets("copied")).containsExactly(0L);
        assertThat(offsets("early")).containsExactly(3L);
    }

    private static void seek(MirrorSite site, String group, long offset) {
        site.client().consumerGroups().seek(group, List.of(new SeekTarget("clicks", 0, Position.offset(offset), "")));
    }

    private static List<Long> offsets(String group) {
        return second.client().mirrors().offsets().stream()
                .filter(one -> one.group().name().equals(group))
                .flatMap(one -> one.committed().stream())
                .map(BackupCut.Offset::offset)
                .toList();
    }

    @Test
    void shouldGiveNoOffsetASecondRecordThroughAForcedPromotionAndBack(@TempDir Path folder) throws Exception {
        first.client().topics().create("pay", 1, 1);
        first.client()
                .queueGroups()
                .create("pay", "bank", QueueGroupConfig.builder().build());
        first.send("pay", "a", "b");
        copy("pay");
        first.run(0, "backup create " + folder.resolve("common"));
        first.send("pay", "lost1", "lost2");
        first.run(0, "backup create " + folder.resolve("diverged"));
        assertThat(second.run(0, "mirror promote pay --force --plan")).contains("would promote", "May be lost");
        second.run(0, "mirror promote pay --force");
        second.send("pay", "c");
        assertThat(second.records("pay").get(2).offset()).isGreaterThanOrEqualTo(1_000_000_002);

        String from = " --from " + second.address();
        assertThat(first.run(1, "mirror run --plan pay" + from)).contains("mirror demote");
        first.run(0, "mirror demote pay");
        assertThat(first.run(1, "mirror run --plan pay" + from)).contains("records that the source lacks");
        Path saved = folder.resolve("saved.json");
        assertThat(first.run(0, "mirror demote pay --save " + saved + from)).contains("saved 2 records");
        first.run(0, "backup create " + folder.resolve("common"));
        second.run(0, "produce pay " + saved + " --input json");
        first.promote(second, "pay");

        assertThat(first.log("pay")).isEqualTo(second.log("pay"));
        assertThat(first.run(0, "consume pay --queue bank").lines()).containsExactly("a", "b", "c", "lost1", "lost2");

        first.run(1, "backup create " + folder.resolve("diverged"));
        first.run(0, "backup create " + folder.resolve("common"));
        first.run(0, "backup restore " + folder.resolve("common") + " --topic pay=paid");
        assertThat(first.values("paid")).isEqualTo(first.values("pay"));
    }

    @Test
    void shouldCopyACompactedTopicWholeAfterAForcedPromotion(@TempDir Path folder) throws Exception {
        first.client()
                .topics()
                .create(
                        "prices",
                        TopicConfig.builder()
                                .compaction(Compaction.builder().build())
                                .build());
        first.send("prices", "a");
        copy("prices");
        first.send("prices", "lost");
        second.run(0, "mirror promote prices --force");
        second.send("prices", "b");

        assertThat(first.run(
                        0, "mirror demote prices --save " + folder.resolve("saved") + " --from " + second.address()))
                .contains("saved 1", "delete it");
        assertThat(Files.getPosixFilePermissions(folder.resolve("saved")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        first.client().topics().delete("prices");
        try (var mirror = first.mirror(second, "prices")) {
            first.awaitEqual(second, "prices");
        }
        assertThat(first.values("prices")).containsExactly("a", "b");
    }

    @Test
    void shouldDemoteTheTopicsAfterAStreamThatHasDiverged(@TempDir Path folder) throws Exception {
        first.run(0, "topic create split-a --stream");
        first.client().topics().create("split-b", 1, 1);
        first.run(0, "topic create split-c --stream");
        first.send("split-c", "deleted only here");
        copy("split-c");
        first.client().streams().delete("split-c", 0);
        for (String topic : List.of("split-a", "split-b")) {
            copy(topic);
            first.send(topic, "lost");
        }
        second.run(0, "mirror promote split-* --force");

        assertThat(first.run(
                        0, "mirror demote split-* --save " + folder.resolve("saved") + " --from " + second.address()))
                .contains("saved 2", "split-a cannot drop", "split-b can follow", "split-c cannot drop");
    }

    @Test
    void shouldFinishAnInterruptedPromotion() throws Exception {
        first.client().topics().create("half", 2, 1);
        first.send("half", "a");
        copy("half");
        second.client()
                .mirrors()
                .beginPromotion(second.client().mirrors().describe("half").status(), 0);
        first.send("half", "late");
        assertThat(first.run(1, "mirror run --plan half --from " + second.address()))
                .contains("is a mirror of the target");
        assertThat(second.run(1, "mirror status")).contains("promotion has not finished");
        assertThatThrownBy(() -> second.send("half", "early")).hasMessageContaining("read-only mirror");

        second.run(1, "mirror promote half --quiet-time 1ms --from " + first.address());
        second.promote(first, "half");

        second.send("half", "b");
        assertThat(second.values("half")).containsExactlyInAnyOrder("a", "late", "b");
    }

    @Test
    void shouldStopOnlyTheTopicsThatDoNotFit() throws Exception {
        for (String topic : List.of("bad-again", "bad-gone", "bad-trimmed")) {
            first.client().topics().create(topic, 1, 1);
            first.send(topic, "a");
            copy(topic);
        }
        first.client().topics().delete("bad-gone");
        first.client().topics().delete("bad-again");
        first.client().topics().create("bad-again", 1, 1);
        first.send("bad-again", "other", "records");
        first.send("bad-trimmed", "missed", "kept");
        first.client().topics().trim(TopicPartition.of("bad-trimmed", 0), 2);
        first.client().topics().create("bad-own", 1, 1);
        second.client().topics().create("bad-own", 1, 1);
        assertThat(second.run(1, "mirror run --plan bad-* --from " + first.address()))
                .contains("bad-own: the target has a topic of its own");

        try (var mirror = second.mirror(first, "bad-*")) {
            second.awaitProgress("bad-again", one -> one.problem().contains("created again"));
            assertThat(second.awaitProgress("bad-gone", one -> one.problem().contains("deleted"))
                            .problem())
                    .contains("--except");
            second.awaitProgress("bad-trimmed", one -> one.missedRecords() == 1);
            second.awaitEqual(first, "bad-trimmed");
        }

        assertThat(second.values("bad-again")).containsExactly("a");
        assertThat(second.run(0, "doctor")).contains("mirror bad-again");
        try (Browser browser = Browser.open(second.cluster().httpUrl(1))) {
            browser.go("");
            browser.see("The mirror bad-again is");
            browser.go("topics/bad-gone");
            browser.see("This topic is a read-only mirror");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void shouldNotMakeALastingTopicEphemeral() {
        first.client()
                .topics()
                .create("brief", TopicConfig.builder().ephemeral(true).build());
        second.client().topics().create("brief", 1, 1);
        MirrorAdmin mirrors = second.client().mirrors();
        mirrors.demote(mirrors.describe("brief").status());

        assertThatThrownBy(() -> mirrors.follow(
                        first.client().mirrors().describe("brief"),
                        mirrors.describe("brief").status().epoch(),
                        0))
                .hasMessageContaining("is ephemeral");
    }

    @Test
    void shouldReplaceAnEphemeralGroupThatTheSourceHasCreatedAgain() throws Exception {
        QueueGroupAdmin groups = first.client().queueGroups();
        first.client().topics().create("renewed", 1, 1);
        groups.create(
                "renewed",
                "g",
                QueueGroupConfig.builder().ephemeral(true).paused(true).build());
        try (var mirror = second.mirror(first, "renewed")) {
            await(
                    "the group",
                    PATIENCE,
                    () -> second.client().queueGroups().list().stream()
                            .anyMatch(group -> group.topic().equals("renewed")));
        }
        groups.delete("renewed", "g");
        groups.create("renewed", "g", QueueGroupConfig.builder().build());

        second.promote(first, "renewed");

        assertThat(second.client().queueGroups().get("renewed", "g").config().ephemeral())
                .isFalse();
    }

    @Test
    void shouldFollowTheExcludedPartitionsOfAGroup() throws Exception {
        QueueGroupAdmin groups = first.client().queueGroups();
        QueueGroupAdmin copies = second.client().queueGroups();
        first.client().topics().create("partly", 2, 1);
        groups.create(
                "partly",
                "g",
                QueueGroupConfig.builder().excludedPartitions(List.of(1)).build());
        try (var mirror = second.mirror(first, "partly")) {
            await(
                    "the group",
                    PATIENCE,
                    () -> copies.list().stream()
                            .anyMatch(
                                    group -> group.config().excludedPartitions().contains(1)));
        }
        groups.update("partly", "g", config -> config.excludedPartitions(List.of()));

        second.promote(first, "partly");

        assertThat(copies.get("partly", "g").config().excludedPartitions()).isEmpty();
    }

    @Test
    void shouldFollowQueuesThatEndByThemselves() throws Exception {
        ExchangeAdmin exchanges = first.client().exchanges();
        Map<String, Object> expires = Map.of("x-expires", 3_600_000L);
        for (String queue : List.of("user-again", "user-gone")) {
            exchanges.declare(QueueDeclaration.of(queue).withArguments(expires));
            first.send(queue, "old");
        }
        try (var mirror = second.mirror(first, "user-*")) {
            await("both queues", PATIENCE, () -> queuesOfSecond().containsAll(List.of("user-again", "user-gone")));
        }
        List.of("user-again", "user-gone").forEach(queue -> exchanges.deleteQueue("/", queue, false, false));
        exchanges.declare(QueueDeclaration.of("user-again").withArguments(expires));
        first.send("user-again", "new");

        assertThat(second.promote(first, "--plan user-*")).contains("would delete the mirror user-gone");
        second.promote(first, "user-*");

        assertThat(second.values("user-again")).containsExactly("new");
        assertThat(queuesOfSecond()).contains("user-again").doesNotContain("user-gone");
    }

    @Test
    void shouldDropTheMirrorOfAQueueThatEndedBeforeItsDeclarationWasCopied() throws Exception {
        ExchangeAdmin exchanges = first.client().exchanges();
        for (String queue : List.of("brief-again", "brief-gone")) {
            exchanges.declare(QueueDeclaration.of(queue).withArguments(Map.of("x-expires", 3_600_000L)));
            second.client().mirrors().follow(first.client().mirrors().describe(queue), 0, 0);
            exchanges.deleteQueue("/", queue, false, false);
        }
        exchanges.declare(QueueDeclaration.of("brief-again"));
        first.send("brief-again", "new");

        second.promote(first, "brief-*");

        assertThat(second.values("brief-again")).containsExactly("new");
        assertThat(second.client().topics().list("brief-gone")).isEmpty();
    }

    private static List<String> queuesOfSecond() {
        return second.client().exchanges().queues("/").stream()
                .map(queue -> queue.declaration().name())
                .toList();
    }

    @Test
    void shouldRemoveABindingOfExchangesUnlessItServesOwnQueues() throws Exception {
        ExchangeAdmin from = first.client().exchanges();
        ExchangeAdmin to = second.client().exchanges();
        Binding removed = Binding.toExchange("inbound", "to-partner", "");
        Binding shared = Binding.toExchange("inbound", "to-both", "");
        List.of("inbound", "to-partner", "to-both")
                .forEach(name -> from.declare(Exchange.of(name, Exchange.Type.FANOUT)));
        from.declare(QueueDeclaration.of("partner"));
        List<Binding> all = List.of(
                removed,
                shared,
                Binding.toQueue("to-partner", "partner", ""),
                Binding.toQueue("to-both", "partner", ""));
        all.forEach(from::bind);
        try (var mirror = second.mirror(first, "partner")) {
            await("the bindings", PATIENCE, () -> to.bindings("/").containsAll(all));
        }
        to.declare(QueueDeclaration.of("own"));
        to.bind(Binding.toQueue("to-both", "own", ""));
        List.of(removed, shared).forEach(from::unbind);

        second.promote(first, "partner");

        assertThat(to.bindings("/")).contains(shared).doesNotContain(removed);
    }

    @Test
    void shouldFollowDeclarationsThatTheSourceHasChangedOrDeleted() throws Exception {
        ExchangeAdmin from = first.client().exchanges();
        ExchangeAdmin to = second.client().exchanges();
        first.client().topics().create("changing", 1, 1);
        first.send("changing", "a");
        List<Binding> bindings = List.of(
                Binding.toExchange("front", "retyped", ""),
                Binding.toQueue("retyped", "changing", "eu.#"),
                Binding.toQueue("dropped", "changing", ""));
        List.of("front", "retyped", "dropped", "unbound")
                .forEach(name -> from.declare(Exchange.of(name, Exchange.Type.FANOUT)));
        from.declare(QueueDeclaration.of("changing"));
        bindings.forEach(from::bind);
        try (var mirror = second.mirror(first, "changing")) {
            await("the bindings", PATIENCE, () -> to.bindings("/").containsAll(bindings));
        }
        List.of("retyped", "dropped", "unbound").forEach(name -> from.deleteExchange("/", name, false));
        List.of("retyped", "unbound").forEach(name -> from.declare(Exchange.of(name, Exchange.Type.TOPIC)));
        from.deleteQueue("/", "changing", false, false);
        QueueDeclaration queue = from.declare(
                        QueueDeclaration.of("changing").withArguments(Map.of("x-message-ttl", 3_600_000L)))
                .declaration();
        bindings.subList(0, 2).forEach(from::bind);
        to.declare(Exchange.of("of-the-target", Exchange.Type.FANOUT));

        second.promote(first, "changing");

        assertThat(to.exchanges("/"))
                .contains(from.exchange("/", "retyped"), from.exchange("/", "unbound"))
                .map(Exchange::name)
                .contains("of-the-target")
                .doesNotContain("dropped");
        assertThat(to.queue("/", "changing").declaration()).isEqualTo(queue);
        assertThat(to.bindings("/")).containsAll(bindings.subList(0, 2));
        assertThat(second.values("changing")).containsExactly("a");
    }

    @Test
    void shouldFollowConsumerGroupsThatTheSourceHasDeletedAndKeepItsOwn() throws Exception {
        ConsumerGroupAdmin from = first.client().consumerGroups();
        ConsumerGroupAdmin to = second.client().consumerGroups();
        ConsumerGroupConfig config = ConsumerGroupConfig.builder().build();
        first.client().topics().create("regrouped", 2, 1);
        List<SeekTarget> both = List.of(
                new SeekTarget("regrouped", 0, Position.offset(0), ""),
                new SeekTarget("regrouped", 1, Position.offset(0), ""));
        for (String group : List.of("re-gone", "re-again")) {
            from.create(group, config);
            from.seek(group, both);
        }
        Supplier<Map<String, Integer>> offsets = () -> second.client().mirrors().offsets().stream()
                .filter(one -> one.group().name().startsWith("re-"))
                .collect(Collectors.toMap(
                        one -> one.group().name(), one -> one.committed().size()));
        try (var mirror = second.mirror(first, "regrouped")) {
            await("the offsets", PATIENCE, () -> offsets.get().equals(Map.of("re-gone", 2, "re-again", 2)));
        }
        List.of("re-gone", "re-again").forEach(from::delete);
        from.create("re-again", config);
        from.seek("re-again", both.subList(0, 1));
        to.create("re-own", config);
        to.seek("re-own", both);

        second.promote(first, "regrouped");

        assertThat(offsets.get()).isEqualTo(Map.of("re-again", 1, "re-own", 2));
    }

    @Test
    void shouldCopyRecordsWhileGroupsComeAndGo() throws Exception {
        QueueGroupAdmin groups = first.client().queueGroups();
        first.client().topics().create("restless", 1, 1);
        first.send("restless", "a");
        groups.create("restless", "g0", QueueGroupConfig.builder().build());
        AtomicInteger last = new AtomicInteger();

        try (var mirror = second.mirror(first, "restless")) {
            await("the record", PATIENCE, () -> {
                groups.create(
                        "restless",
                        "g" + last.incrementAndGet(),
                        QueueGroupConfig.builder().build());
                groups.delete("restless", "g" + (last.get() - 1));
                return second.values("restless").equals(List.of("a"));
            });
        }
    }

    @Test
    void shouldSkipAheadWhenAPlannedPromotionIsForced() throws Exception {
        first.client().topics().create("hurried", 1, 1);
        copy("hurried");
        second.client()
                .mirrors()
                .beginPromotion(second.client().mirrors().describe("hurried").status(), 0);

        second.run(0, "mirror promote hurried --force");

        second.send("hurried", "a");
        assertThat(second.records("hurried")).extracting(ReceivedRecord::offset).containsExactly(1_000_000_000L);
    }

    @Test
    void shouldLetOnlyUsersWhoMayAlterTheClusterCopy() throws Exception {
        try (MirrorSite site = new MirrorSite(EmbeddedCluster.startSecured(1, List.of()))) {
            first.client().topics().create("guarded", 1, 1);
            site.client().mirrors().follow(first.client().mirrors().describe("guarded"), 0, 1);
            MirroredTopic mirror = site.client().mirrors().describe("guarded");
            String admin = " --certificates " + site.cluster().certificates().resolve("admin");
            site.run(0, "user create monitor" + admin);
            site.run(0, "permission grant monitor operate --cluster" + admin);
            String key = site.client()
                    .security()
                    .createApiKey("monitor", "test", null)
                    .secret();
            try (HoldfastClient monitor =
                    site.cluster().connect(site.cluster().certificates(), Credentials.apiKey(key))) {
                MirrorAdmin calls = monitor.mirrors();
                Stream.<Runnable>of(
                                () -> calls.copyBatches(mirror, 0, new MirrorAdmin.Part(0, List.of(), 5, 0, 0)),
                                () -> calls.copyPosition(
                                        mirror.status(),
                                        0,
                                        "g",
                                        new BackupCut.QueuePosition(0, new byte[0], List.of(), List.of())),
                                () -> calls.copyOffsets(
                                        mirror.status(),
                                        new ConsumerGroup(
                                                "g",
                                                ConsumerGroupConfig.builder().build(),
                                                Instant.EPOCH,
                                                List.of(),
                                                0),
                                        List.of()),
                                () -> calls.report(Map.of(1L, mirror.status().progress())),
                                () -> calls.beginPromotion(mirror.status(), 0),
                                calls::offsets)
                        .forEach(call -> assertThatThrownBy(call::run)
                                .extracting("reason")
                                .isEqualTo(ErrorReason.PERMISSION_DENIED));
            }
            first.send("guarded", "a");
            try (var running = site.mirror(first, "guarded" + admin)) {
                site.awaitEqual(first, "guarded");
            }
        }
    }

    @Test
    void shouldMoveWhatPubSubHasCreated() throws Exception {
        String subscription;
        try (PubSubProject shop = PubSubProject.plain(first.cluster().address(1), "shop")) {
            String topic = shop.createTopic("refunds");
            subscription = shop.subscribe(topic, "payouts", settings -> {});
            shop.publish(topic, PubSubProject.message("a"));
        }
        String name = first.client().queueGroups().list().stream()
                .filter(group -> group.name().endsWith("payouts"))
                .findFirst()
                .orElseThrow()
                .topic();
        copy(name);
        second.promote(first, name);

        try (PubSubProject shop = PubSubProject.plain(second.cluster().address(1), "shop")) {
            List<?> received = shop.listen(subscription, reply -> reply.ack());
            shop.publish(shop.name("topics/refunds"), PubSubProject.message("b"));
            await("both messages", PATIENCE, () -> received.size() >= 2);
        }
    }

    @Test
    void shouldChangeTheRoleOfMorePartitionsThanANodeCanOpen() throws Exception {
        try (MirrorSite site = new MirrorSite(EmbeddedCluster.startWith(
                        1, List.of("partitions.open-max=2", "partitions.hibernate-after=2s")));
                HoldfastClient impatient = HoldfastClient.connect(ClientSettings.builder(site.address())
                        .requestTimeout(Duration.ofSeconds(1))
                        .build())) {
            site.client().topics().create("wide", 6, 1);

            impatient.mirrors().demote(site.client().mirrors().describe("wide").status());

            assertThat(site.run(0, "mirror status")).contains("demoted");
        }
    }

    @Test
    void shouldLeaveTheDeadLettersOfAnotherTopicAlone() {
        for (String topic : List.of("sales", "sales.eu")) {
            first.client().topics().create(topic, 1, 1);
            first.client()
                    .queueGroups()
                    .create(topic, "tax", QueueGroupConfig.builder().build());
            first.client()
                    .backups()
                    .restoreDeadLetterTopic(
                            topic + ".tax.dlq", TopicConfig.builder().build());
        }

        first.client()
                .backups()
                .restoreDeadLetterTopic(
                        "sales.vat.eu.dlq1", TopicConfig.builder().build());

        for (String choice : List.of("sales", "sales* --except sales.eu")) {
            assertThat(first.run(0, "mirror demote --plan " + choice))
                    .contains("sales.tax.dlq", "sales.vat.eu.dlq1")
                    .doesNotContain("sales.eu");
        }
        assertThat(first.run(0, "mirror demote --plan sales.eu.tax.dlq")).contains("sales.eu.tax.dlq");
    }

    @Test
    void shouldCopyDuringABackupAndRestoreAMirrorAsAnOrdinaryTopic(@TempDir Path folder) throws Exception {
        first.client().topics().create("kept", 1, 1);
        first.send("kept", "a", "b");
        try (MirrorSite site = new MirrorSite(EmbeddedCluster.start(1, List.of()));
                var mirror = site.mirror(first, "kept")) {
            site.awaitEqual(first, "kept");
            site.client().backups().cuts().hold(7, true);
            first.client().topics().trim(TopicPartition.of("kept", 0), 1);
            first.send("kept", "c");
            await("the record", PATIENCE, () -> site.values("kept").contains("c"));
            site.client().backups().cuts().release(7);
            site.awaitEqual(first, "kept");

            site.run(0, "backup create " + folder);
            site.run(0, "backup restore " + folder + " --topic kept=restored");

            site.send("restored", "d");
            assertThat(site.values("restored")).containsExactly("b", "c", "d");
        }
    }
}
