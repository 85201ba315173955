package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cli.mirror.DisturbedPromotion;
import io.holdfast.client.Binding;
import io.holdfast.client.CancelResult;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.ExportedPage;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageIdBackups;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.Position;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.node.Node;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a promoted mirror has besides its records and groups. */
@Tag("ci")
class PromotedStateTest {
    private static final Instant LATER = Instant.now().plus(Duration.ofDays(1));
    private static final Binding AUDIT = Binding.toQueue("amq.topic", "audit", "prices.#");
    private static final String COMPACTED_PRICES =
            "topic create prices --subjects prices.> --compact --compact-after 1s --compact-within 1s";

    private Site main;
    private Site standby;

    private record Site(String host, Node node, HoldfastClient client) {
        static Site start(Path data) throws Exception {
            String host = OneNode.newHost();
            Node node = OneNode.start(data, host, MqttWire.SETTING);
            HoldfastClient client = HoldfastClient.connect(node.address());
            return new Site(host, node, client);
        }

        CommandRun run(String line) {
            CommandRun run = CommandRun.of((line + " -a " + node.address()).split(" "));
            assertThat(run.code()).as(run.err()).isZero();
            return run;
        }

        /** Creates the mirrors, and promotes them. */
        CommandRun takeOver(Site source, String topics) throws Exception {
            mirror(source, topics, () -> client.mirrors().known().stream().anyMatch(MirrorStatus::isReadOnly));
            return run("mirror promote --quiet-time 1ms --from " + source.node.address() + " " + topics);
        }

        void mirror(Site source, String topics, Callable<Boolean> until) throws Exception {
            Thread mirror = new Thread(
                    () -> Main.execute("mirror", "run", topics, "--from", source.node.address(), "-a", node.address()));
            mirror.start();
            try {
                await(until);
            } finally {
                await(() -> {
                    mirror.interrupt();
                    return !mirror.isAlive();
                });
            }
        }

        String refusalToMirror(Site source, String topics) {
            CommandRun plan = CommandRun.of(
                    "mirror", "run", topics, "--plan", "--from", source.node.address(), "-a", node.address());
            assertThat(plan.code()).isOne();
            return new String(plan.out(), UTF_8);
        }

        /** -1 without the topic. */
        long end(String topic) {
            return client.topics().list().stream().anyMatch(one -> one.name().equals(topic))
                    ? client.mirrors().describe(topic).partitions().get(0).end()
                    : -1;
        }

        List<String> prices() {
            return new String(run("consume prices").out(), UTF_8).lines().toList();
        }

        boolean hasTriedToRelease(String stream) {
            return run("consume " + stream).out().length == 0
                    || new String(run("topic describe " + stream).out(), UTF_8).contains("kept for MQTT sessions");
        }

        boolean hasTriedToCompact() {
            return prices().size() < 3
                    || new String(run("topic describe prices").out(), UTF_8).contains("kept for the original");
        }

        /** Empties the bound queue, and returns all that it has got when no price waits for it. */
        List<String> audit() throws Exception {
            StringBuilder got = new StringBuilder();
            await(() -> {
                boolean isLast = client.mirrors()
                        .describe("prices")
                        .partitions()
                        .get(0)
                        .unrelayed()
                        .isEmpty();
                got.append(new String(run("consume audit --queue declared").out(), UTF_8));
                return isLast;
            });
            return got.toString().lines().toList();
        }

        void retain(String name, String text) throws IOException {
            try (MqttWire wire = new MqttWire(host)) {
                wire.ask(StoredSessions.connect("writer").build());
                wire.ask(StoredSessions.message(name, text, MqttQoS.AT_LEAST_ONCE)
                        .retained(true)
                        .build());
                wire.leave(MqttMessageBuilders.disconnect().build());
            }
        }

        List<String> retained() {
            return client.retained().list(">", "", 0).messages().stream()
                    .map(one -> one.path() + " " + one.message().text())
                    .toList();
        }

        String schedule(String subject, Instant time) {
            try (Producer producer = client.newProducer()) {
                return producer.send(ProducerRecord.of("ticks", null, subject.getBytes(UTF_8))
                                .withSubject(subject)
                                .withDeliverAt(time))
                        .join()
                        .scheduleId();
            }
        }

        /** Sends a record with each id, and returns the ids that the topic "once" has stored. */
        List<String> sendOnce(String... ids) {
            try (Producer producer = client.newProducer()) {
                return Stream.of(ids)
                        .filter(id -> !producer.send(ProducerRecord.of("once", null, new byte[1])
                                        .withMessageId(id))
                                .join()
                                .duplicate())
                        .toList();
            }
        }

        List<String> scheduled() {
            return client.schedules().list("ticks", "", 100).records().stream()
                    .map(one -> new String(one.record().value(), UTF_8))
                    .toList();
        }
    }

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        main = Site.start(data.resolve("main"));
        standby = Site.start(data.resolve("standby"));
    }

    @AfterEach
    void stop() {
        for (Site site : List.of(main, standby)) {
            site.client.close();
            site.node.close();
        }
    }

    @Test
    void shouldContinueSessionsThatHaveMovedOnSinceTheMirrorHasCopiedThem() throws Exception {
        StoredSessions sessions = new StoredSessions(main.client, main.host);
        sessions.writeFirst();
        main.retain("gone/soon", "x");
        standby.mirror(
                main,
                "*",
                () -> standby.client.backups().exportSessions("").items().size() == 3);
        sessions.writeSecond();
        main.client.retained().delete("gone.soon");
        main.client.sessions().delete("writer");
        String verify = "mirror verify * --wait 1ms --from " + main.node.address();
        assertThat(CommandRun.of((verify + " -a " + standby.node.address()).split(" "))
                        .out())
                .asString(UTF_8)
                .contains(
                        "retained message gone/soon: missing at the source",
                        "session writer: missing at the source, present at the target");

        assertThat(standby.takeOver(main, "*").err())
                .contains("left out: users")
                .doesNotContain("retained");

        assertThat(standby.client.backups().exportSessions("").items()).hasSize(2);
        assertThat(standby.run(verify).out()).asString(UTF_8).contains("no differences");
        new StoredSessions(standby.client, standby.host).assertSessionsContinue();
    }

    @Test
    void shouldKeepTheRecordsOfAStreamForSessionsWhileBothSidesAreReadOnly() throws Exception {
        main.client
                .topics()
                .create(
                        "news",
                        TopicConfig.builder().subjects("news").stream(StreamConfig.builder()
                                        .settled(SettledRetention.INTEREST)
                                        .build())
                                .build());
        MqttMessage connect = MqttMessageBuilders.connect()
                .clientId("display")
                .cleanSession(false)
                .build();
        try (MqttWire display = new MqttWire(main.host)) {
            display.ask(connect);
            display.ask(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .addSubscription(MqttQoS.AT_LEAST_ONCE, "news")
                    .build());
            display.leave(MqttMessageBuilders.disconnect().build());
        }
        try (Producer producer = main.client.newProducer()) {
            producer.send(ProducerRecord.of("news", null, "rain".getBytes(UTF_8))
                            .withSubject("news"))
                    .join();
        }
        await(() -> main.hasTriedToRelease("news"));

        // A mirror of one topic has no sessions, and one of all topics gets them late.
        standby.mirror(main, "news", () -> standby.end("news") == 1 && standby.hasTriedToRelease("news"));
        assertThat(standby.run("consume news").out()).asString(UTF_8).isEqualTo("rain\n");
        standby.takeOver(main, "*");

        assertThat(main.run("consume news").out()).asString(UTF_8).isEqualTo("rain\n");
        try (MqttWire display = new MqttWire(standby.host)) {
            display.ask(connect);
            assertThat(((MqttPublishMessage) display.next()).payload().toString(UTF_8))
                    .isEqualTo("rain");
        }
    }

    @Test
    void shouldKeepScheduleIdsAndSnapshotsThereAndBack() throws Exception {
        main.client
                .topics()
                .create(
                        "ticks",
                        TopicConfig.builder().subjects("tick.>", "tock.>").build());
        main.client
                .queueGroups()
                .create("ticks", "clock", QueueGroupConfig.builder().build());
        main.client.snapshots().create("deleted", "ticks", "clock");
        String cancelled = main.schedule("tick.cancelled", LATER);
        String first = main.schedule("tick.first", LATER.plusSeconds(2));
        main.schedule("tock.former", LATER.plusSeconds(1));
        main.client.topics().update("ticks", config -> config.subjects("tick.>"));
        standby.mirror(main, "ticks", () -> !standby.client.snapshots().list().isEmpty());
        main.client.schedules().cancel("ticks", List.of(cancelled));
        main.client.snapshots().delete("deleted");
        main.client.snapshots().create("kept", "ticks", "clock");

        assertThat(standby.takeOver(main, "ticks").err()).contains("only with the pattern '*'");

        assertThat(standby.scheduled()).containsExactly("tock.former", "tick.first");
        assertThat(standby.client.mirrors().describe("ticks").formerSubjects()).containsOnlyKeys("tock.>");
        assertThat(standby.client.snapshots().list()).map(GroupSnapshot::name).containsExactly("kept");
        standby.run("mirror verify ticks --from " + main.node.address());
        String second = standby.schedule("tick.second", LATER);

        main.takeOver(standby, "ticks");

        assertThat(main.scheduled()).containsExactly("tick.second", "tock.former", "tick.first");
        assertThat(main.client.schedules().cancel("ticks", List.of(first, second)))
                .allMatch(CancelResult::isCancelled);
        assertThat(main.scheduled()).containsExactly("tock.former");
    }

    @Test
    void shouldHaveWhatTheMirrorHasCopiedAfterAForcedPromotion() throws Exception {
        main.client
                .topics()
                .create("ticks", TopicConfig.builder().subjects("tick.>").build());
        String id = main.schedule("tick.a", LATER);
        main.retain("door", "open");
        main.retain("lamp", "old");
        standby.retain("lamp", "newer");
        standby.retain("own", "stays");
        standby.mirror(
                main,
                "*",
                () -> standby.retained().size() == 3 && !standby.scheduled().isEmpty());

        assertThat(standby.run("mirror promote * --force").err())
                .contains("last pass", "records that wait for bound queues");

        assertThat(standby.retained()).containsExactly("door open", "lamp newer", "own stays");
        assertThat(standby.client.schedules().cancel("ticks", List.of(id))).allMatch(CancelResult::isCancelled);
    }

    @Test
    void shouldSaveTheScheduledRecordsThatAForcedPromotionHasMissed(@TempDir Path folder) throws Exception {
        main.run("topic create ticks --subjects tick.>");
        main.schedule("tick.copied", LATER);
        standby.mirror(
                main,
                "ticks",
                () -> standby.end("ticks") == 0 && !standby.scheduled().isEmpty());
        main.schedule("tick.missed", LATER);
        main.schedule("tick.last", LATER.plusSeconds(1));
        standby.run("mirror promote ticks --force");
        standby.schedule("tick.new", LATER); // with the time and number of a missed one
        Path saved = folder.resolve("diverged.json");
        main.run("mirror demote ticks");
        assertThat(main.refusalToMirror(standby, "ticks")).contains("mirror demote --save");

        main.run("mirror demote ticks --save " + saved + " --from " + standby.node.address());

        standby.run("produce ticks --input json " + saved);
        main.mirror(standby, "ticks", () -> main.scheduled().size() == 4);
        assertThat(main.scheduled()).containsExactly("tick.copied", "tick.new", "tick.missed", "tick.last");
    }

    @Test
    void shouldKnowTheMessageIdsOfDeletedRecordsAfterAPlannedPromotion() throws Exception {
        main.run("topic create once --dedup-window 1h");
        main.sendOnce("deleted", "kept");
        main.client.topics().trim(TopicPartition.of("once", 0), 1);

        standby.takeOver(main, "once");

        assertThat(standby.sendOnce("deleted", "kept", "new")).containsExactly("new");
    }

    @Test
    void shouldKnowOnlyTheMessageIdsOfCopiedRecordsAfterAForcedPromotionAndTheWayBack(@TempDir Path folder)
            throws Exception {
        main.run("topic create once --dedup-window 1h");
        main.sendOnce("copied");
        standby.mirror(main, "once", () -> standby.end("once") == 1);
        main.sendOnce("missed", "lost");

        standby.run("mirror promote once --force");
        assertThat(standby.sendOnce("copied", "missed")).containsExactly("missed");

        main.run("mirror demote once --save " + folder.resolve("saved") + " --from " + standby.node.address());
        main.mirror(standby, "once", () -> main.end("once") == standby.end("once"));
        main.takeOver(standby, "once");
        assertThat(main.sendOnce("copied", "missed", "lost")).containsExactly("lost");
    }

    @Test
    void shouldTakeNoMessageIdWhoseRecordAMirrorHasNotReached() throws Exception {
        main.run("topic create once --dedup-window 1h");
        main.sendOnce("copied");
        standby.mirror(main, "once", () -> standby.end("once") == 1);
        main.sendOnce("missed");
        main.client.topics().trim(TopicPartition.of("once", 0), 2);
        MessageIdBackups ids = standby.client.mirrors().messageIds();
        MirrorStatus mirror = standby.client.mirrors().describe("once").status();
        assertThatThrownBy(() -> ids.copy(mirror, 0, new byte[] {-1})).hasMessageContaining("not valid");

        ExportedPage page =
                main.client.mirrors().messageIds().export(main.client.topics().get("once"), 0, "");
        ids.copy(mirror, 0, page.items().getFirst());
        standby.run("mirror promote once --force");

        assertThat(standby.sendOnce("copied", "missed")).containsExactly("missed");
    }

    @Test
    void shouldNotMirrorIntoATopicThatHasOnlyScheduledRecords() {
        List.of(main, standby).forEach(site -> site.run("topic create ticks --subjects tick.>"));
        standby.schedule("tick.own", LATER);
        standby.run("mirror demote ticks");

        assertThat(standby.refusalToMirror(main, "ticks")).contains("the target has other records");
    }

    @Test
    void shouldHaveEachPreparedRecordOnceAfterAForcedPromotionAndTheWayBack(@TempDir Path folder) throws Exception {
        main.client.topics().create("orders", 1, 1);
        PreparedOrders there = new PreparedOrders(main.client, "orders");
        PreparedOrders here = new PreparedOrders(standby.client, "orders");
        PreparedRecord copied = there.prepare("commit copied");
        PreparedRecord lost = there.prepare("commit lost");
        PreparedRecord open = there.prepare("open");
        standby.mirror(main, "orders", () -> {
            if (standby.end("orders") == 0 && here.undecided().size() == 3) {
                main.client.schedules().commit(copied);
            }
            return standby.end("orders") == 1;
        });
        main.client.schedules().commit(lost);
        there.prepare("never copied");
        assertThatThrownBy(() -> standby.client.schedules().commit(open))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.TOPIC_READ_ONLY));
        String from = " --from " + main.node.address();
        assertThat(CommandRun.of(("mirror verify orders --wait 1ms -a " + standby.node.address() + from).split(" "))
                        .out())
                .asString(UTF_8)
                .contains("prepared record");

        standby.run("mirror promote orders --force");

        assertThat(here.undecided()).containsExactly("commit lost", "open");
        standby.client.schedules().commit(lost);
        Path saved = folder.resolve("diverged.json");
        main.run("mirror demote orders --save " + saved + " --from " + standby.node.address());
        assertThat(Files.readAllLines(saved)).singleElement().asString().contains("never copied");
        standby.run("produce orders --input json " + saved);
        main.takeOver(standby, "orders");
        assertThat(here.undecided()).isEmpty();
        assertThat(there.undecided()).containsExactly("open", "never copied");
        standby.takeOver(main, "orders");
        standby.client.schedules().commit(open);
        assertThat(here.committed()).containsExactly("commit copied", "commit lost", "open");
    }

    @Test
    void shouldKeepTheTransactionsOfAStreamThatEndAfterItsDemotion() throws Exception {
        main.client
                .topics()
                .create(
                        "prices",
                        TopicConfig.builder().subjects("prices.>").stream(StreamConfig.builder()
                                        .subjectRecordsMax(1)
                                        .build())
                                .build());
        try (Producer plain = main.client.newProducer();
                Producer one = transactional("one");
                Producer other = transactional("other")) {
            plain.send(price("tea", "replaced")).join();
            plain.send(price("rice", "kept")).join();
            Transaction committed = one.beginTransaction();
            committed.send(price("tea", "committed")).join();
            try (Transaction aborted = other.beginTransaction()) {
                aborted.send(price("rice", "aborted")).join();
                standby.mirror(main, "prices", () -> standby.end("prices") == 2);
                main.run("mirror demote prices");
                committed.commit();
            }
        }

        standby.takeOver(main, "prices");

        await(() -> standby.prices().size() <= 2);
        assertThat(standby.prices()).containsExactly("kept", "committed");
    }

    @Test
    void shouldRollUpAnUncommittedRecordOnBothSides() throws Exception {
        main.client
                .topics()
                .create(
                        "prices",
                        TopicConfig.builder().subjects("prices.>").stream(
                                        StreamConfig.builder().allowRollup(true).build())
                                .build());
        try (Producer plain = main.client.newProducer();
                Producer one = transactional("one")) {
            Transaction open = one.beginTransaction();
            open.send(price("rice", "other")).join();
            open.send(price("tea", "earlier")).join();
            List<RecordHeader> rollup = List.of(new RecordHeader(HeaderNames.ROLLUP, "subject".getBytes(UTF_8)));
            plain.send(new ProducerRecord("prices", null, null, "rollup".getBytes(UTF_8), rollup, 1)
                            .withSubject("prices.tea"))
                    .join();
            open.send(price("tea", "later")).join();
            open.commit();
        }
        standby.mirror(main, "prices", () -> standby.end("prices") == 4);

        assertThat(List.of(main, standby))
                .map(site -> site.client.streams().describe("prices").records())
                .containsExactly(3L, 3L);
    }

    private Producer transactional(String id) {
        return main.client.newTransactionalProducer(
                new TransactionSettings(id, Duration.ofMinutes(10)), ProducerSettings.DEFAULT);
    }

    private static ProducerRecord price(String product, String value) {
        return ProducerRecord.of("prices", null, value.getBytes(UTF_8)).withSubject("prices." + product);
    }

    @Test
    void shouldKeepTheSizeLimitThatACompactedMirrorExceeds() throws Exception {
        List<String> topics = List.of("planned", "forced");
        for (String topic : topics) {
            main.run("topic create " + topic + " --compact --protect-unsettled");
            main.client
                    .queueGroups()
                    .create(topic, "holder", QueueGroupConfig.builder().build());
            try (Producer producer = main.client.newProducer()) {
                for (int i = 0; i < 4; i++) {
                    producer.send(ProducerRecord.of(topic, new byte[1], new byte[1]))
                            .join();
                }
            }
            main.run("topic update " + topic + " --retain-bytes 100");
        }
        standby.mirror(main, "*", () -> standby.end("forced") == 4 && standby.end("planned") == 4);

        standby.run("mirror promote forced --force");
        standby.takeOver(main, "planned");

        for (String topic : topics) {
            assertThat(standby.client.topics().get(topic).config().retainBytes())
                    .isEqualTo(100);
            assertThat(standby.client.mirrors().retainedFrom(topic)).containsExactly(0L);
        }
    }

    @Test
    void shouldContinueAReaderBeforeAbortedRecordsThatWereDeleted() throws Exception {
        TopicPartition partition = TopicPartition.of("aborted", 0);
        main.run("topic create aborted");
        try (Producer producer = main.client.newTransactionalProducer("aborted")) {
            for (boolean commits : List.of(true, false, true)) {
                try (Transaction transaction = producer.beginTransaction()) {
                    transaction
                            .send(ProducerRecord.of("aborted", null, new byte[1]))
                            .join();
                    if (commits) {
                        transaction.commit();
                    }
                }
            }
        }
        standby.mirror(main, "aborted", () -> standby.end("aborted") == 3);
        main.client.topics().trim(partition, 2);

        standby.takeOver(main, "aborted");

        assertThat(standby.client.topics().offset(partition, Position.earliest()))
                .isEqualTo(2);
        assertThat(standby.client.backups().read(partition, 1, 3, 1).batches()).hasSize(1);
    }

    @Test
    void shouldMoveADeadLetterWhoseTargetIsDemotedFirst() throws Exception {
        ExchangeAdmin exchanges = main.client.exchanges();
        exchanges.declare(QueueDeclaration.of("work"));
        exchanges.declare(QueueDeclaration.of("other"));
        exchanges.declare(
                QueueDeclaration.of("delay").withArguments(Map.of("x-message-ttl", 1L, "x-dead-letter-exchange", "")));
        exchanges.bind(Binding.toQueue("amq.fanout", "delay", ""));
        main.run("mirror demote work");
        for (String queue : List.of("work", "other")) { // the second letter shows that the first one was tried
            exchanges.publish(new ExchangeMessage("/", "amq.fanout", queue, "job".getBytes(UTF_8), Map.of(), Map.of()));
        }
        await(() -> main.end("other") == 1);

        standby.takeOver(main, "*");

        assertThat(standby.client
                        .queueLeases("work", "declared", "worker")
                        .poll(1, Duration.ofSeconds(30), Duration.ofMinutes(1)))
                .hasSize(1);
    }

    @Test
    void shouldWaitForTheDeadLettersOfADeletedQueue() throws Exception {
        ExchangeAdmin exchanges = main.client.exchanges();
        exchanges.declare(
                QueueDeclaration.of("work").withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        exchanges.declare(QueueDeclaration.of("gone")
                .withArguments(Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "work",
                        "x-queue-type",
                        "quorum",
                        "x-overflow",
                        "reject-publish",
                        "x-dead-letter-strategy",
                        "at-least-once")));
        for (String queue : List.of("work", "gone")) {
            exchanges.publish(new ExchangeMessage("/", "", queue, queue.getBytes(UTF_8), Map.of(), Map.of()));
        }
        QueueLeases leases = main.client.queueLeases("gone", "declared", "worker");
        leases.settle(leases.poll(1, Duration.ofSeconds(30), null).get(0), Settlement.Outcome.REJECT, null, "");
        exchanges.deleteQueue("/", "gone", false, false);
        standby.mirror(main, "*", () -> standby.end("work") == 1);
        String promote = "mirror promote * --quiet-time 1ms --timeout 1s --from " + main.node.address() + " -a "
                + standby.node.address();

        await(
                () -> { // an attempt can time out at an earlier obstacle
                    CommandRun attempt = CommandRun.of(promote.split(" "));
                    assertThat(main.client.mirrors().list()).noneMatch(MirrorStatus::isReadOnly);
                    return attempt.err().contains("not promoted: the deleted queue gone has dead letters");
                });

        QueueLeases work = main.client.queueLeases("work", "declared", "worker");
        work.settle(work.poll(1, Duration.ofSeconds(30), null).get(0), Settlement.Outcome.ACCEPT, null, "");
        standby.takeOver(main, "*");
        assertThat(standby.run("consume work --queue declared").out())
                .asString(UTF_8)
                .isEqualTo("gone\n");
    }

    @Test
    void shouldKeepABindingThatIsRemovedDuringThePromotion() throws Exception {
        main.run("topic create prices --subjects prices.>");
        fillBoundQueue();
        standby.mirror(main, "*", () -> standby.end("prices") == 3 && standby.end("audit") == 1);

        DisturbedPromotion.run(
                standby.client,
                main.node.address(),
                List.of("prices", "audit"),
                () -> main.client.exchanges().unbind(AUDIT));

        assertThat(standby.audit()).containsExactly("1", "2", "3");
    }

    @Test
    void shouldNotCompactRecordsThatWaitForBoundQueuesAtTheSource() throws Exception {
        main.run(COMPACTED_PRICES);
        fillBoundQueue();
        standby.mirror(
                main,
                "*",
                () -> standby.end("prices") == 3 && standby.end("audit") == 1 && standby.hasTriedToCompact());
        main.run("mirror demote *");

        standby.takeOver(main, "*");

        assertThat(standby.audit()).containsExactly("1", "2", "3");
    }

    @Test
    void shouldCompactAMirrorOnceTheSourceHasRelayedItsRecords() throws Exception {
        main.run(COMPACTED_PRICES);
        fillBoundQueue();
        standby.mirror(main, "prices", () -> standby.end("prices") == 3 && standby.hasTriedToCompact());
        assertThat(standby.prices()).containsExactly("1", "2", "3");

        main.audit();

        standby.mirror(main, "prices", () -> standby.prices().equals(List.of("3")));
    }

    @Test
    void shouldKeepReplacedRecordsForAQueueGroupThatTheSourceGetsLater() throws Exception {
        main.run(COMPACTED_PRICES);
        long hold = 1;
        main.client.backups().cuts().hold(hold, false); // delays only the compaction of the source
        sendThreePrices();
        standby.mirror(main, "prices", () -> {
            main.client.backups().cuts().hold(hold, false);
            return standby.end("prices") == 3 && standby.hasTriedToCompact();
        });
        main.client
                .queueGroups()
                .create(
                        "prices",
                        "late",
                        QueueGroupConfig.builder().start(Position.earliest()).build());
        main.client.backups().cuts().release(hold);

        standby.takeOver(main, "prices");

        assertThat(standby.run("consume prices --queue late").out())
                .asString(UTF_8)
                .isEqualTo("1\n2\n3\n");
    }

    /** The queue takes the first of three prices of one key, and the others wait. */
    private void fillBoundQueue() {
        main.client
                .exchanges()
                .declare(QueueDeclaration.of("audit")
                        .withArguments(Map.of("x-max-length", 1L, "x-overflow", "reject-publish")));
        main.client.exchanges().bind(AUDIT);
        sendThreePrices();
    }

    private void sendThreePrices() {
        try (Producer producer = main.client.newProducer()) {
            for (String price : List.of("1", "2", "3")) {
                producer.send(ProducerRecord.of("prices", new byte[1], price.getBytes(UTF_8))
                                .withSubject("prices.tea"))
                        .join();
            }
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(20);
        }
    }
}
