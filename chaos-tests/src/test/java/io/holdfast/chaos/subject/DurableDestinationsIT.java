package io.holdfast.chaos.subject;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.GetResponse;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.session.Device;
import io.holdfast.client.Binding;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HealthDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Message;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueDeclaration;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.record.RecordBatch;
import io.holdfast.record.RecordHeader;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.StreamConfiguration;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An acknowledgement of any protocol covers the bound queues and the stored sessions of the others. */
@Tag("both-engines")
class DurableDestinationsIT {
    private static final String SUBJECTS = "amq.topic";
    private static final Map<String, Object> ROOM_FOR_ONE = Map.of("x-max-length", 1, "x-overflow", "reject-publish");

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    private final AmqpClients amqp = new AmqpClients();
    private final NatsClients nats = new NatsClients();
    private Channel channel;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(
                3,
                List.of(
                        RunningCluster.MQTT,
                        RunningCluster.NATS,
                        RunningCluster.AMQP,
                        "temporary.queue-memory=512KiB",
                        "temporary.node-memory=4MiB"));
        client = cluster.connect();
    }

    @BeforeEach
    void connect() throws Exception {
        channel = amqp.connect(cluster.amqpAddress(1)).createChannel();
        channel.confirmSelect();
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        amqp.close();
        nats.close();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldHaveAMessageInItsQueueWhenItIsAcknowledged() throws Exception {
        bind("meters", "meter.#", Map.of());
        Connection connection = nats.connect(cluster.natsAddress(3));
        try (Device device = device("meter")) {
            for (int i = 0; i < 5; i++) {
                device.publish(1, "meter/a=QoS 1");
                assertThat(drain("meters")).containsExactly("meter.a=QoS 1");
                device.publish(2, "meter/a=QoS 2");
                assertThat(next("meters")).isEqualTo("meter.a=QoS 2");
                client.subjects().publish(Message.of("meter.a", "native")).join();
                assertThat(drain("meters")).containsExactly("meter.a=native");
                connection.publish("meter.a", "NATS".getBytes(UTF_8));
                connection.flush(PATIENCE);
                assertThat(drain("meters")).containsExactly("meter.a=NATS");
            }
        }
    }

    @Test
    void shouldTellThePublishersOfSubjectsThatAQueueIsFull() throws Exception {
        bind("narrow", "narrow.#", ROOM_FOR_ONE);
        confirm(SUBJECTS, "narrow.a", null, "first");

        try (Device device = device("narrow")) {
            device.publish(0, "narrow/a=as without confirms, the connection stays");
            assertThat(device.tryToPublish("narrow/a=MQTT", false, MqttProperties.NO_PROPERTIES))
                    .isEqualTo(0x97);
        }
        assertThatThrownBy(() -> client.subjects()
                        .publish(Message.of("narrow.a", "native"))
                        .join())
                .hasMessageContaining("full");
        nats.connect(cluster.natsAddress(3)).publish("narrow.a", new byte[1]);
        assertThat(nats.nextError()).contains("full");
        assertThat(drain("narrow")).containsExactly("narrow.a=first");
    }

    @Test
    void shouldApplyTheSizeLimitOfTheTopicOfSessionsToASubjectWithoutAHome() throws Exception {
        try (Device device = device("gauge")) {
            device.subscribe("gauge/#", 1);
        }
        client.topics().update("holdfast-mqtt", config -> config.maxMessageBytes(1_000));
        try {
            assertThatThrownBy(() -> client.subjects()
                            .publish(Message.of("gauge.a", "x".repeat(100_000)))
                            .join())
                    .hasMessageContaining("the limit is 1000");
        } finally {
            client.topics().update("holdfast-mqtt", config -> config.maxMessageBytes(null));
        }
    }

    @Test
    void shouldKeepMessagesOfOtherProtocolsForAnAbsentSession() throws Exception {
        try (Device device = device("valve")) {
            device.subscribe("valve/#", 1);
        }
        bind("witness", "valve.#", Map.of());

        channel.queueDeclare(
                "valve-later",
                true,
                false,
                false,
                Map.of(
                        "x-message-ttl",
                        1,
                        "x-dead-letter-exchange",
                        SUBJECTS,
                        "x-dead-letter-routing-key",
                        "valve.letter"));
        channel.exchangeDeclare("later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.exchangeBind(SUBJECTS, "later", "");
        Channel transacted = channel.getConnection().createChannel();
        transacted.txSelect();

        confirm(SUBJECTS, "valve.confirm", null, "1");
        transacted.basicPublish(SUBJECTS, "valve.tx", null, "1".getBytes(UTF_8));
        transacted.txCommit();
        client.subjects().publish(Message.of("valve.native", "1")).join();
        confirm("", "valve-later", null, "1");

        confirm(
                "later",
                "valve.delayed",
                new BasicProperties.Builder().headers(Map.of("x-delay", 1)).build(),
                "1");

        List<String> queued = new ArrayList<>();
        while (queued.size() < 5) {
            queued.add(next("witness").replace('.', '/'));
        }
        assertThat(queued)
                .containsExactlyInAnyOrder(
                        "valve/confirm=1", "valve/tx=1", "valve/native=1", "valve/letter=1", "valve/delayed=1");
        try (Device device = device("valve")) {
            while (!queued.isEmpty()) {
                assertThat(queued.remove(device.next().text())).isTrue();
            }
        }
        channel.queueUnbind("witness", SUBJECTS, "valve.#");
        assertThat(drain("witness")).as("second copies").isEmpty();
    }

    @Test
    void shouldRefuseADelayThatTheRelayWouldCut() throws Exception {
        client.topics()
                .create(
                        "reminders",
                        TopicConfig.builder()
                                .partitions(1)
                                .subjects(List.of("reminder.>"))
                                .build());
        channel.exchangeDeclare("years", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.exchangeBind("years", SUBJECTS, "reminder.#");
        long limitMs = Duration.ofDays(365).toMillis();
        LongFunction<ProducerRecord> delayed = ms -> new ProducerRecord(
                        "reminders",
                        null,
                        null,
                        new byte[1],
                        List.of(new RecordHeader("x-delay", Long.toString(ms).getBytes(UTF_8))),
                        0)
                .withSubject("reminder.a");

        try (Producer producer = client.newProducer()) {
            assertThatThrownBy(producer.send(delayed.apply(limitMs + 1))::join)
                    .hasMessageContaining("set x-delay to at most 365 days");
            assertThat(producer.send(delayed.apply(limitMs)).join().offset()).isZero();
        }
        channel.exchangeDelete("years");
    }

    @Test
    void shouldReturnAMandatoryMessageThatOnlyTheFallbackTopicHas() throws Exception {
        try (Device device = device("other")) {
            device.publish(1, "other=1");
        }
        List<String> returned = new CopyOnWriteArrayList<>();
        channel.addReturnListener(message -> returned.add(message.getRoutingKey()));

        channel.basicPublish(SUBJECTS, "nobody.confirm", true, null, new byte[1]);
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());

        assertThat(returned).containsExactly("nobody.confirm");

        Channel transacted = channel.getConnection().createChannel();
        transacted.addReturnListener(message -> returned.add(message.getRoutingKey()));
        transacted.txSelect();
        transacted.basicPublish(SUBJECTS, "nobody.first", true, null, new byte[1]);
        transacted.basicPublish(SUBJECTS, "nobody.second", true, null, new byte[1]);
        transacted.txCommit();

        assertThat(returned).containsExactly("nobody.confirm", "nobody.first", "nobody.second");
    }

    @Test
    void shouldCarryNamesThatAreNoSubjectsBothWays() throws Exception {
        bind("rooms", ".flat.living room.", Map.of());
        bind("rooms", "flat.living%20room", Map.of());
        bind("rooms", "long.*.end", Map.of());
        try (Device device = device("rooms")) {
            device.subscribe("/set/living room/", 1);

            device.publish(1, "/flat/living room/=1", "flat/living room=2", "long/" + "x".repeat(300) + "/end=3");
            confirm(SUBJECTS, ".set.living room.", null, "4");

            assertThat(drain("rooms"))
                    .containsExactly(".flat.living room.=1", "flat.living room=2", "long." + "x".repeat(250) + "=3");
            assertThat(device.next().text()).isEqualTo("/set/living room/=4");
        }
    }

    @Test
    void shouldRelayCommittedRecordsAfterABindingEnds() throws Exception {
        client.topics()
                .create(
                        "orders",
                        TopicConfig.builder().subjects(List.of("order.>")).build());
        bind("billing", "order.#", Map.of());
        try (Producer producer = client.newTransactionalProducer("shop")) {
            try (Transaction aborted = producer.beginTransaction()) {
                aborted.send(record("orders", "order.aborted", 0)).join();
            }
            try (Transaction transaction = producer.beginTransaction()) {
                IntStream.range(0, 20_000).forEach(i -> transaction.send(record("orders", "order.paid", i)));
                transaction.commit();
            }
        }

        channel.queueUnbind("billing", SUBJECTS, "order.#");

        awaitRelayed("orders");
        assertThat(channel.messageCount("billing")).isEqualTo(20_000);
    }

    @Test
    void shouldRelayOnlyTheRecordsThatWereAcceptedBeforeABindingEnded() throws Exception {
        client.topics()
                .create(
                        "refunds",
                        TopicConfig.builder().subjects(List.of("refund.>")).build());
        bind("payouts", "refund.#", Map.of());
        try (Producer undecided = soonAborting("undecided");
                Producer producer = client.newProducer()) {
            producer.send(record("refunds", "refund.a", 0)).join();
            undecided.beginTransaction().send(record("refunds", "refund.a", 1)).join();
            producer.send(record("refunds", "refund.a", 2)).join();

            channel.queueUnbind("payouts", SUBJECTS, "refund.#");
            producer.send(record("refunds", "refund.a", 3)).join();

            awaitRelayed("refunds");
            assertThat(drain("payouts")).containsExactly("refund.a=0", "refund.a=2");
        }
    }

    @Test
    void shouldRelayTheRecordsOfAFormerHomeAfterABindingEnds() throws Exception {
        client.topics()
                .create("bids", TopicConfig.builder().subjects(List.of("bid.>")).build());
        bind("auction", "bid.#", Map.of());
        try (Producer undecided = soonAborting("bidder");
                Producer producer = client.newProducer()) {
            undecided.beginTransaction().send(record("bids", "bid.a", 0)).join();
            producer.send(record("bids", "bid.a", 1)).join();
            client.topics().update("bids", config -> config.subjects(List.of()));

            channel.queueUnbind("auction", SUBJECTS, "bid.#");

            assertThat(next("auction")).isEqualTo("bid.a=1");
        }
    }

    @Test
    void shouldRelayTheRecordsOfAHomeByNameAfterABindingEnds() throws Exception {
        client.topics().create("notes", 1, 3);
        bind("pinboard", "notes", Map.of());
        try (Producer undecided = soonAborting("scribe");
                Device device = device("scribe")) {
            undecided.beginTransaction().send(record("notes", "notes", 0)).join();
            device.publish(2, "notes=1");
            await(
                    "both records",
                    PATIENCE,
                    () -> client.backups()
                                    .highWatermarks(List.of(TopicPartition.of("notes", 0)))
                                    .get(0)
                            >= 2);

            channel.queueUnbind("pinboard", SUBJECTS, "notes");

            assertThat(next("pinboard")).isEqualTo("notes=1");
        }
    }

    @Test
    void shouldRelayAcknowledgedRecordsAfterTheirExchangesEnd() throws Exception {
        client.topics()
                .create(
                        "postcards",
                        TopicConfig.builder().subjects(List.of("postcard.>")).build());
        channel.exchangeDeclare("unsorted", "fanout", true);
        channel.exchangeDeclare("sorting", "direct", true, false, Map.of("alternate-exchange", "unsorted"));
        channel.exchangeBind("sorting", SUBJECTS, "postcard.#");
        channel.queueDeclare("pigeonhole", true, false, false, Map.of());
        channel.queueBind("pigeonhole", "unsorted", "");
        try (Producer undecided = soonAborting("postman");
                Producer producer = client.newProducer()) {
            undecided
                    .beginTransaction()
                    .send(record("postcards", "postcard.a", 0))
                    .join();
            producer.send(record("postcards", "postcard.a", 1)).join();

            channel.queueUnbind("pigeonhole", "unsorted", "");
            channel.exchangeDelete("sorting");
            channel.exchangeDeclare("sorting", "fanout", true);

            assertThat(next("pigeonhole")).isEqualTo("postcard.a=1");
        }
    }

    @Test
    void shouldRelayAcknowledgedRecordsAfterTheirNamespaceIsDeleted() throws Exception {
        client.exchanges().declareNamespace("branch");
        String topic = client.exchanges()
                .declare(QueueDeclaration.of("sales").withNamespace("branch"))
                .topic();
        client.topics().update(topic, config -> config.subjects(List.of("sale.>")));
        bind("ledger", "sale.#", Map.of());
        try (Producer undecided = soonAborting("clerk");
                Producer producer = client.newProducer()) {
            undecided.beginTransaction().send(record(topic, "sale.a", 0)).join();
            producer.send(record(topic, "sale.a", 1)).join();

            client.exchanges().deleteNamespace("branch");

            assertThat(next("ledger")).isEqualTo("sale.a=1");
        }
    }

    @Test
    void shouldDeleteAQueueOfAnotherTopicWhileAFullQueueLacksRecords() throws Exception {
        client.topics()
                .create(
                        "coins",
                        TopicConfig.builder().subjects(List.of("coin.>")).build());
        client.backups().restoreQueue(QueueDeclaration.of("coins"), false);
        bind("purse", "coin.#", ROOM_FOR_ONE);
        try (Producer producer = client.newProducer()) {
            producer.send(record("coins", "coin.a", 0)).join();
            producer.send(record("coins", "coin.a", 1)).join();
        }

        channel.queueDelete("coins");

        assertThat(List.of(next("purse"), next("purse"))).containsExactly("coin.a=0", "coin.a=1");
    }

    /** Its open transaction keeps later records from the relay for some seconds. */
    private static Producer soonAborting(String id) {
        return client.newTransactionalProducer(
                new TransactionSettings(id, Duration.ofSeconds(4)), ProducerSettings.DEFAULT);
    }

    @Test
    void shouldRelayAcknowledgedRecordsAfterTheirTopicIsDeleted() throws Exception {
        client.topics()
                .create(
                        "parcels",
                        TopicConfig.builder().subjects(List.of("parcel.>")).build());
        bind("depot", "parcel.#", Map.of());
        try (Producer undecided = soonAborting("in-the-way");
                Producer producer = client.newProducer()) {
            producer.send(record("parcels", "parcel.a", 0)).join();
            undecided.beginTransaction().send(record("parcels", "parcel.a", 1)).join();
            producer.send(record("parcels", "parcel.a", 2)).join();

            client.topics().delete("parcels");

            awaitDrained("parcels");
            assertThat(drain("depot")).containsExactly("parcel.a=0", "parcel.a=2");
        }
    }

    @Test
    void shouldHideADrainingTopicFromSubscribersAndGroups() throws Exception {
        TopicConfig config =
                TopicConfig.builder().partitions(1).subjects("flag.>").build();
        client.topics().create("flags", config);
        bind("mast", "flag.#", ROOM_FOR_ONE);
        client.consumerGroups().create("watch", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("watch", List.of(new SeekTarget("flags", 0, Position.earliest(), "")));
        try (Device device = device("lookout");
                Producer producer = client.newProducer()) {
            device.subscribe("flag/#", 1);
            producer.send(record("flags", "flag.a", 0)).join();
            producer.send(record("flags", "flag.a", 1)).join();
            assertThat(List.of(device.next().text(), device.next().text())).containsExactly("flag/a=0", "flag/a=1");

            client.topics().delete("flags");
            client.topics().create("flags", config);

            device.publish(2, "flag/a=2");
            assertThat(device.next().text()).isEqualTo("flag/a=2");
        }
        assertThat(drainingName("flags")).isPresent();
        assertThat(client.consumerGroups().describe("watch").toString()).doesNotContain("deleted");
        assertThat(client.sessions().describe("lookout").toString()).doesNotContain("deleted");
        assertThat(List.of(next("mast"), next("mast"), next("mast")))
                .containsExactlyInAnyOrder("flag.a=0", "flag.a=1", "flag.a=2");
    }

    @Test
    void shouldGiveUpTheRecordsOfADeletedTopicOnlyWhenItIsDeletedAgain() throws Exception {
        client.topics()
                .create(
                        "cards",
                        TopicConfig.builder().subjects(List.of("card.>")).build());
        bind("letterbox", "card.#", ROOM_FOR_ONE);
        try (Producer producer = client.newProducer()) {
            producer.send(record("cards", "card.a", 0)).join();
            producer.send(record("cards", "card.a", 1)).join();
        }

        client.topics().delete("cards");

        client.topics().delete(drainingName("cards").orElseThrow());
        assertThat(drainingName("cards")).isEmpty();
    }

    @Test
    void shouldRelayTheRecordsOfAHomeByNameThatIsDeletedWithoutItsLeader() throws Exception {
        client.topics().create("memos", 1, 1);
        bind("tray", "memos", ROOM_FOR_ONE);
        try (Device device = device("typist")) {
            device.publish(2, "memos=0", "memos=1");
        }
        await(
                "both records",
                PATIENCE,
                () -> client.topics().offsets("memos", Position.latest()).equals(List.of(2L)));

        await(
                "the first record",
                PATIENCE,
                () -> client.mirrors()
                        .describe("memos")
                        .partitions()
                        .get(0)
                        .unrelayed()
                        .equals(List.of(1L, 2L)));
        int stopped = cluster.leaderOf(client, "memos", 0);
        cluster.stop(stopped);
        try {
            client.exchanges().unbind(Binding.toQueue(SUBJECTS, "tray", "memos"));
            client.topics().delete("memos");
            awaitDeleted("memos");
        } finally {
            cluster.start(stopped);
        }
        connect();

        assertThat(List.of(next("tray"), next("tray"))).containsExactly("memos=0", "memos=1");
        awaitDrained("memos");
    }

    @Test
    void shouldRelayTheRecordsOfADeletedQueueThatWasAHome() throws Exception {
        client.exchanges().declare(QueueDeclaration.of("drafts"));
        bind("folder", "drafts", ROOM_FOR_ONE);
        try (Device device = device("author")) {
            device.publish(2, "drafts=0", "drafts=1");
        }
        await(
                "both records",
                PATIENCE,
                () -> client.topics().offsets("drafts", Position.latest()).equals(List.of(2L)));

        client.exchanges().deleteQueue("/", "drafts", false, false);

        assertThat(List.of(next("folder"), next("folder"))).containsExactly("drafts=0", "drafts=1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRelayTheRecordsOfAnUnusedQueueThatHasEnded(boolean autoDelete) throws Exception {
        String home = autoDelete ? "leaflets" : "flyers";
        String full = "stand-of-" + home;
        bind(full, home, ROOM_FOR_ONE);
        channel.queueDeclare(home, true, false, autoDelete, autoDelete ? Map.of() : Map.of("x-expires", 1_000));
        String consumer = channel.basicConsume(home, new DefaultConsumer(channel));
        try (Device device = device("printer")) {
            device.publish(2, home + "=0", home + "=1");
        }
        await(
                "both records",
                PATIENCE,
                () -> client.topics().offsets(home, Position.latest()).equals(List.of(2L)));

        channel.basicCancel(consumer);
        awaitDeleted(home);

        assertThat(List.of(next(full), next(full))).containsExactly(home + "=0", home + "=1");
        awaitDrained(home);
    }

    private static long passedOffset(byte[] relayState) {
        try {
            return RelayCut.parseFrom(relayState).getRow().getProgress().getPassedOffset();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitRelayed(String topic) {
        await(
                "the relay of " + topic,
                PATIENCE,
                () -> client.mirrors().describe(topic).partitions().stream()
                        .allMatch(one -> one.problem().isEmpty()
                                && one.end() == one.highWatermark()
                                && one.unrelayed().isEmpty()));
    }

    private static void awaitDrained(String topic) {
        await("the last record of " + topic, PATIENCE, () -> drainingName(topic).isEmpty());
    }

    private static Optional<String> drainingName(String topic) {
        return client.cluster().health().deletedHomes().stream()
                .filter(home -> home.name().equals(topic))
                .map(HealthDescription.DeletedHome::topic)
                .findAny();
    }

    private static void awaitDeleted(String topic) {
        await(
                "the end of " + topic,
                PATIENCE,
                () -> client.topics().partitions(topic).isEmpty());
    }

    @Test
    void shouldKeepRecordsForAFullQueueThroughRetentionAndANewLeader() throws Exception {
        client.topics()
                .create(
                        "ticks",
                        TopicConfig.builder()
                                .subjects(List.of("tick.>"))
                                .retainFor(Duration.ofSeconds(1))
                                .build());
        bind("slow", "tick.#", ROOM_FOR_ONE);
        bind("quick", "tick.#", Map.of());
        int partition = 0;
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 4; i++) {
                partition = producer.send(record("ticks", "tick.a", i)).join().partition();
                assertThat(next("quick")).isEqualTo("tick.a=" + i);
            }
        }
        await(
                "the stored offset of the quick queue",
                PATIENCE,
                () -> client.mirrors().describe("ticks").partitions().stream()
                        .filter(one -> !one.unrelayed().isEmpty())
                        .allMatch(one -> passedOffset(one.relayState()) == one.end()));
        await(
                "retention",
                PATIENCE,
                () -> client.topics().offsets("ticks", Position.earliest()).stream()
                        .anyMatch(start -> start > 0));

        cluster.restart(cluster.leaderOf(client, "ticks", partition));
        connect();

        Set<String> arrived = new LinkedHashSet<>();
        while (arrived.size() < 4) {
            arrived.add(next("slow"));
        }
        assertThat(arrived).containsExactlyInAnyOrder("tick.a=0", "tick.a=1", "tick.a=2", "tick.a=3");
        awaitRelayed("ticks");
        assertThat(drain("quick")).as("repeated for the full queue").isEmpty();
    }

    @Test
    void shouldRelayARecordThatIsLargerThanItsQueueTakesFromClients() throws Exception {
        bind("tiny", "bulky.#", Map.of());
        client.topics().update("tiny", config -> config.maxMessageBytes(1_000));
        client.topics()
                .create(
                        "bulky",
                        TopicConfig.builder().subjects(List.of("bulky.>")).build());
        String value = "x".repeat(100_000);

        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("bulky", null, value.getBytes(UTF_8))
                            .withSubject("bulky.a"))
                    .join();
            producer.send(record("bulky", "bulky.a", 2)).join();
        }

        assertThat(next("tiny").length()).isEqualTo(("bulky.a=" + value).length());
        assertThat(next("tiny")).isEqualTo("bulky.a=2");
    }

    @Test
    void shouldRefuseOrRelayARecordWhoseHeadersNoQueueTakes() throws Exception {
        bind("strict", "odd.#", Map.of());
        client.topics()
                .create("odd", TopicConfig.builder().subjects(List.of("odd.>")).build());
        ProducerRecord crowded = new ProducerRecord(
                "odd",
                null,
                null,
                null,
                Collections.nCopies(RecordBatch.HEADERS_MAX - 1, new RecordHeader("h", null)),
                0);
        LongFunction<ProducerRecord> delayed = days -> new ProducerRecord(
                        "odd",
                        null,
                        null,
                        null,
                        List.of(new RecordHeader(
                                "holdfast-delay-ms",
                                Long.toString(Duration.ofDays(days).toMillis()).getBytes(UTF_8))),
                        0)
                .withSubject("odd.a");

        try (Producer producer = client.newProducer()) {
            producer.send(delayed.apply(365)).join();
            assertThatThrownBy(producer.send(delayed.apply(366))::join).hasMessageContaining("at most 365 days");
            assertThatThrownBy(() -> producer.send(crowded.withSubject("odd.a")).join())
                    .hasMessageContaining("no room for the headers of a bound queue");
        }

        awaitRelayed("odd");
        assertThat(client.schedules().list("strict", "", 1).totalRecords()).isEqualTo(1);
    }

    @Test
    void shouldKeepRecordsForAFullTemporaryQueue() throws Exception {
        client.topics()
                .create(
                        "brief",
                        TopicConfig.builder().subjects(List.of("brief.>")).build());
        String queue = channel.queueDeclare("", false, true, true, ROOM_FOR_ONE).getQueue();
        channel.queueBind(queue, SUBJECTS, "brief.#");
        bind("lasting", "brief.#", Map.of());
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 3; i++) {
                producer.send(record("brief", "brief.a", i)).join();
                assertThat(next("lasting")).isEqualTo("brief.a=" + i);
            }
        }

        Set<String> arrived = new LinkedHashSet<>();
        while (arrived.size() < 3) {
            arrived.add(next(queue));
        }
        assertThat(arrived).containsExactly("brief.a=0", "brief.a=1", "brief.a=2");
    }

    @Test
    void shouldRelayToOtherQueuesWhileASubscriberIsSlow() throws Exception {
        client.topics()
                .create(
                        "paced",
                        TopicConfig.builder().subjects(List.of("paced.>")).build());
        Map<String, Object> ofSubscriber = Map.of("holdfast-rules", "activemq-subscription");
        String slow = channel.queueDeclare("", false, true, true, ofSubscriber).getQueue();
        channel.queueBind(slow, SUBJECTS, "paced.large");
        bind("prompt", "paced.small", Map.of());
        List<RecordHeader> persistent = List.of(new RecordHeader("amqp-delivery-mode", "2".getBytes(UTF_8)));
        int count = 8;
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < count; i++) {
                byte[] value = (i + " ".repeat(100_000)).getBytes(UTF_8);
                producer.send(new ProducerRecord("paced", null, null, value, persistent, 0).withSubject("paced.large"));
            }
            producer.flush();
            await("a full subscriber", PATIENCE, () -> waiting(slow) >= 4);
            producer.send(record("paced", "paced.small", 0)).join();
        }

        // Each return of a message is progress, for which the publishers would wait on.
        await("the other queue", PATIENCE, () -> {
            giveBackOne(slow);
            return waiting("prompt") > 0;
        });
        for (int i = 0; i < count; i++) {
            assertThat(next(slow)).startsWith("paced.large=" + i);
        }
        awaitRelayed("paced");
        assertThat(waiting(slow)).isZero();
    }

    @Test
    void shouldGoOnAfterARecordThatATemporaryQueueRejectsByItsSize() throws Exception {
        client.topics()
                .create(
                        "wide",
                        TopicConfig.builder().subjects(List.of("wide.>")).build());
        String queue = channel.queueDeclare(
                        "", false, true, true, Map.of("x-max-length-bytes", 100, "x-overflow", "reject-publish"))
                .getQueue();
        channel.queueBind(queue, SUBJECTS, "wide.#");

        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("wide", null, new byte[101]).withSubject("wide.a"))
                    .join();
            awaitRelayed("wide");
            producer.send(record("wide", "wide.a", 2)).join();
        }

        assertThat(next(queue)).isEqualTo("wide.a=2");
    }

    @Test
    void shouldGoOnAfterAPersistentRecordThatExceedsTheMemoryOfItsSubscribersNode() throws Exception {
        client.topics()
                .create(
                        "huge",
                        TopicConfig.builder()
                                .subjects(List.of("huge.>"))
                                .maxMessageBytes(6 << 20)
                                .build());
        String queue = channel.queueDeclare("", false, true, true, Map.of("holdfast-rules", "activemq-subscription"))
                .getQueue();
        channel.queueBind(queue, SUBJECTS, "huge.#");
        List<RecordHeader> persistent = List.of(new RecordHeader("amqp-delivery-mode", "2".getBytes(UTF_8)));

        try (Producer producer = client.newProducer()) {
            producer.send(new ProducerRecord("huge", null, null, new byte[5 << 20], persistent, 0)
                            .withSubject("huge.a"))
                    .join();
            producer.send(record("huge", "huge.a", 2)).join();
        }

        awaitRelayed("huge");
        assertThat(next(queue)).isEqualTo("huge.a=2");
    }

    @Test
    void shouldGoOnAfterARecordForATemporaryQueueOfLengthZero() throws Exception {
        client.topics()
                .create(
                        "short",
                        TopicConfig.builder().subjects(List.of("short.>")).build());
        String queue = channel.queueDeclare(
                        "", false, true, true, Map.of("x-max-length", 0, "x-overflow", "reject-publish"))
                .getQueue();
        channel.queueBind(queue, SUBJECTS, "short.#");

        try (Producer producer = client.newProducer()) {
            producer.send(record("short", "short.a", 1)).join();
        }

        awaitRelayed("short");
        assertThat(channel.messageCount(queue)).isZero();
    }

    @Test
    void shouldGoOnAfterARecordThatExceedsTheMemoryOfATemporaryQueue() throws Exception {
        client.topics()
                .create(
                        "vast",
                        TopicConfig.builder().subjects(List.of("vast.>")).build());
        String queue = channel.queueDeclare().getQueue();
        channel.queueBind(queue, SUBJECTS, "vast.#");

        assertThatThrownBy(() -> client.subjects()
                        .publish(Message.of("vast.a", "x".repeat(600_000)))
                        .join())
                .hasMessageContaining("send a smaller message");
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("vast", null, new byte[600_000]).withSubject("vast.a"))
                    .join();
            awaitRelayed("vast");
            producer.send(record("vast", "vast.a", 2)).join();
        }

        assertThat(next(queue)).isEqualTo("vast.a=2");
    }

    @Test
    void shouldKeepAWillOfQos0ForAFullQueue() throws Exception {
        bind("mourners", "gone.#", ROOM_FOR_ONE);
        bind("witnesses", "gone.#", Map.of());
        confirm(SUBJECTS, "gone.a", null, "first");

        new Device(
                        cluster.mqttAddress(1),
                        Device.withWill(Device.named("gone", 0), "gone/a", "will", 0)
                                .willQoS(MqttQoS.AT_MOST_ONCE))
                .accepted()
                .close();

        assertThat(List.of(next("witnesses"), next("witnesses"))).containsExactly("gone.a=first", "gone.a=will");
        assertThat(List.of(next("mourners"), next("mourners"))).containsExactly("gone.a=first", "gone.a=will");
    }

    @Test
    void shouldKeepAWillForAFullStreamAndRefuseOneThatCannotFit() throws Exception {
        JetStreamManagement streams = nats.connect(cluster.natsAddress(1))
                .jetStreamManagement(
                        JetStreamOptions.builder().requestTimeout(PATIENCE).build());
        streams.addStream(StreamConfiguration.builder()
                .name("wills")
                .subjects("wills.>")
                .maxMessages(1)
                .discardPolicy(DiscardPolicy.New)
                .maximumMessageSize(100)
                .build());
        streams.jetStream().publish("wills.a", new byte[1]);
        ConnectBuilder large = Device.withWill(Device.named("large", 0), "wills/b", "x".repeat(200), 0);
        try (Device refused = new Device(cluster.mqttAddress(1), large)) {
            assertThatThrownBy(refused::accepted).hasMessageContaining("CONNACK");
        }

        ConnectBuilder small = Device.withWill(Device.named("heir", 0), "wills/b", "will", 0);
        new Device(cluster.mqttAddress(1), small).accepted().close();
        try (Device second = device("heir")) {
            assertThat(second.tryToPublish("wills/b=early", false, MqttProperties.NO_PROPERTIES))
                    .isEqualTo(0x97);
            second.subscribe("wills/b", 1);
            streams.purgeStream("wills");

            assertThat(second.next().text()).isEqualTo("wills/b=will");
        }
    }

    @Test
    void shouldNotRelayASubjectThatAnotherTopicLists() throws Exception {
        client.topics()
                .create(
                        "vault",
                        TopicConfig.builder().subjects(List.of("pay.>")).build());
        client.topics()
                .create(
                        "pay.out",
                        TopicConfig.builder().subjects(List.of("petty.>")).build());
        bind("payments", "pay.#", Map.of());
        try (Producer producer = client.newProducer()) {
            producer.send(record("pay.out", "pay.out", 1)).join();
            producer.send(record("vault", "pay.out", 2)).join();
        }

        channel.queueUnbind("payments", SUBJECTS, "pay.#");

        List.of("vault", "pay.out").forEach(DurableDestinationsIT::awaitRelayed);
        assertThat(drain("payments")).containsExactly("pay.out=2");
    }

    private static ProducerRecord record(String topic, String subject, int number) {
        return ProducerRecord.of(topic, null, Integer.toString(number).getBytes(UTF_8))
                .withSubject(subject);
    }

    private static Device device(String clientId) throws IOException {
        return new Device(cluster.mqttAddress(2), Device.named(clientId, 3600)).accepted();
    }

    private void bind(String queue, String key, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.queueBind(queue, SUBJECTS, key);
    }

    private void confirm(String exchange, String key, BasicProperties properties, String text) throws Exception {
        channel.basicPublish(exchange, key, properties, text.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    private void giveBackOne(String queue) {
        try {
            channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long waiting(String queue) {
        try {
            return channel.messageCount(queue);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String next(String queue) {
        List<String> taken = new ArrayList<>();
        await("a message of " + queue, PATIENCE, () -> take(queue, taken));
        return taken.get(0);
    }

    private List<String> drain(String queue) {
        List<String> taken = new ArrayList<>();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = take(queue, taken);
        }
        return taken;
    }

    private boolean take(String queue, List<String> into) {
        try {
            GetResponse got = channel.basicGet(queue, true);
            return got != null && into.add(got.getEnvelope().getRoutingKey() + "=" + new String(got.getBody(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
