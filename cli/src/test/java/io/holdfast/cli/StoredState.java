package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.Engine;
import io.holdfast.client.EngineStatus;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Permission;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Some of each kind of state, as the fixtures contain it. The state of a released level never changes: its fixtures have it. A new level
 * adds its own.
 *
 * @param kafka address of the node for Kafka's clients
 */
record StoredState(int level, HoldfastClient client, String kafka) {
    private static final int RECORDS = 20;
    private static final Duration LONG = Duration.ofHours(1);
    private static final TopicPartition ORDERS = TopicPartition.of("orders", 0);
    private static final List<String> PARCELS = List.of("parcels.us.sent", "parcels.eu.sent", "parcels.eu.lost");
    private static final Permission PERMISSION =
            new Permission("alice", Permission.Action.CONSUME, Permission.ResourceType.TOPIC, "orders");
    private static final Permission ON_SUBJECTS =
            new Permission("alice", Permission.Action.PUBLISH, Permission.ResourceType.SUBJECT, "parcels.*.sent");
    private static final org.apache.kafka.common.TopicPartition CLICKS =
            new org.apache.kafka.common.TopicPartition("clicks", 0);
    private static final OffsetAndMetadata COMMITTED = new OffsetAndMetadata(1, Optional.of(1), "note");
    private static final TopicConfig OF_CLICKS = TopicConfig.builder()
            .partitions(1)
            .replicas(1)
            .partitioner(Partitioner.KAFKA)
            .maxMessageBytes(50_000)
            .stampAppendTime(true)
            .timestampBeforeMax(Duration.ofDays(1))
            .timestampAfterMax(LONG)
            .kafkaSettings(Map.of("segment.ms", "60000"))
            .build();

    /** From level 2 on, a transaction stays open until the client is closed. */
    void write() throws ExecutionException, InterruptedException {
        client.topics().create("orders", TopicConfig.builder().dedupWindow(LONG).build());
        client.topics().create("reminders", 1, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of("orders", ("key " + i).getBytes(UTF_8), ("order " + i).getBytes(UTF_8))
                                .withMessageId("id " + i))
                        .join();
            }
            producer.send(ProducerRecord.of("reminders", null, "reminder".getBytes(UTF_8))
                            .withDeliverAt(Instant.now().plus(Duration.ofDays(360))))
                    .join();
        }
        writeQueue();
        client.consumerGroups().create("billing", ConsumerGroupConfig.builder().build());
        client.consumerGroups().seek("billing", List.of(new SeekTarget("orders", 0, Position.offset(7), "")));
        client.security().createUser("alice", "a long password", List.of("staff"));
        client.security().grant(List.of(PERMISSION));
        if (level >= 3) {
            new StoredKafkaReaders(client, kafka).write();
            new StoredRestore(client).write();
        }
        if (level >= 2) {
            writeLevel2();
            writeSubjects();
            transactions().write();
        }
    }

    /** Offset 0 is accepted, 1 is dead, 2 waits for a retry, and 3 is leased. */
    private void writeQueue() throws InterruptedException {
        client.queueGroups()
                .create(
                        "orders",
                        "mail",
                        QueueGroupConfig.builder().failuresMax(7).build());
        QueueLeases leases = client.queueLeases("orders", "mail", "worker");
        List<QueueLeases.Leased> leased = leases.poll(4, Duration.ofSeconds(20), LONG);
        leases.settle(leased.get(0), Settlement.Outcome.ACCEPT, null, "");
        leases.settle(leased.get(1), Settlement.Outcome.REJECT, null, "no such address");
        leases.settle(leased.get(2), Settlement.Outcome.RETRY, LONG, "server is busy");
        while (client.queueGroups()
                        .describe("orders", "mail")
                        .partitions()
                        .get(0)
                        .deadPending()
                > 0) {
            Thread.sleep(50);
        }
    }

    private void writeLevel2() throws ExecutionException, InterruptedException {
        client.topics().create("clicks", OF_CLICKS);
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(kafkaSettings(), new StringSerializer(), new StringSerializer());
                Admin admin = Admin.create(kafkaSettings())) {
            producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("clicks", "click"))
                    .get();
            admin.alterConsumerGroupOffsets("shop:web", Map.of(CLICKS, COMMITTED))
                    .all()
                    .get();
        }
    }

    /** The group passes over offset 0, accepts offset 1, and has not seen offset 2. */
    private void writeSubjects() {
        client.topics()
                .create("parcels", TopicConfig.builder().subjects("parcels.>").build());
        client.queueGroups()
                .create(
                        "parcels",
                        "europe",
                        QueueGroupConfig.builder()
                                .subjects(List.of("parcels.eu.>"))
                                .build());
        try (Producer producer = client.newProducer()) {
            for (String subject : PARCELS) {
                producer.send(ProducerRecord.of("parcels", null, null).withSubject(subject))
                        .join();
            }
        }
        QueueLeases leases = client.queueLeases("parcels", "europe", "worker");
        leases.settle(leases.poll(1, Duration.ofSeconds(20), LONG).get(0), Settlement.Outcome.ACCEPT, null, "");
        client.security().grant(List.of(ON_SUBJECTS));
    }

    /** Returns when the only node runs all partitions on this engine. */
    void moveTo(Engine engine) throws InterruptedException {
        client.cluster().forceEngine(engine);
        while (!hasArrived(client.cluster().engine(), engine)) {
            Thread.sleep(50);
        }
    }

    private static boolean hasArrived(EngineStatus status, Engine engine) {
        return status.engine() == engine
                && status.left() == 0
                && !status.nodes().isEmpty()
                && status.nodes().stream()
                        .allMatch(
                                node -> (engine == Engine.SHARED ? node.ratisReplicas() : node.sharedReplicas()) == 0);
    }

    StoredTransactions transactions() {
        return new StoredTransactions(client, kafka);
    }

    private Map<String, Object> kafkaSettings() {
        return Map.of("bootstrap.servers", kafka);
    }

    /** Checks what a backup contains. */
    void assertRecordsAndGroups(FixtureAge age) throws InterruptedException {
        assertThat(values(client, "orders"))
                .containsExactlyElementsOf(
                        IntStream.range(0, RECORDS).mapToObj(i -> "order " + i).toList());
        assertThat(client.topics().get("orders").config().dedupWindow()).isEqualTo(LONG);
        assertThat(client.queueGroups().get("orders", "mail").config().failuresMax())
                .isEqualTo(7);
        assertThat(explain(0).phase()).isEqualTo(RecordPhase.SETTLED);
        assertThat(explain(4).phase()).isEqualTo(RecordPhase.READY);
        assertThat(client.deadLetters("orders", "mail").list())
                .map(letter -> letter.header("offset") + " " + letter.header("reason"))
                .containsExactly("1 no such address");
        assertThat(client.consumerGroups().describe("billing").partitions())
                .map(partition -> partition.committed())
                .containsExactly(7L);
        assertReminder(client, "reminders", age);
        if (level >= 3) {
            new StoredRestore(client).assertKept();
        }
        if (level >= 2) {
            assertThat(client.topics().get("clicks").config()).isEqualTo(OF_CLICKS);
            assertThat(values(client, "clicks")).containsExactly("click");
            assertThat(client.consumerGroups().describe("shop:web").partitions())
                    .map(partition -> partition.committed())
                    .containsExactly(1L);
            transactions().assertOnlyCommitted();
            assertSubjects();
        }
    }

    private void assertSubjects() {
        assertThat(client.topics().get("parcels").config().subjects()).containsExactly("parcels.>");
        List<String> subjects = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of("parcels"))) {
            reader.forEach(record -> subjects.add(record.subject()));
        }
        assertThat(subjects).isEqualTo(PARCELS);
        assertThat(client.queueGroups().get("parcels", "europe").config().subjects())
                .containsExactly("parcels.eu.>");
        TopicPartition parcels = TopicPartition.of("parcels", 0);
        assertThat(List.of(1L, 2L))
                .map(offset ->
                        client.queueGroups().explain(parcels, offset, "europe").phase())
                .containsExactly(RecordPhase.SETTLED, RecordPhase.READY);
    }

    /** Checks a record that was scheduled months ahead: it still waits, or it is appended once. */
    static void assertReminder(HoldfastClient client, String topic, FixtureAge age) throws InterruptedException {
        boolean isDue = age == FixtureAge.TEN_YEARS;
        while (isDue
                && (!scheduled(client, topic).isEmpty()
                        || !values(client, topic).contains("reminder"))) {
            Thread.sleep(50);
        }
        assertThat(scheduled(client, topic)).isEqualTo(isDue ? List.of() : List.of("reminder"));
        assertThat(values(client, topic)).filteredOn("reminder"::equals).hasSize(isDue ? 1 : 0);
    }

    private static List<String> scheduled(HoldfastClient client, String topic) {
        return client.schedules().list(topic, "", 10).records().stream()
                .map(one -> new String(one.record().value(), UTF_8))
                .toList();
    }

    /** Checks what only a data directory contains. */
    void assertLeasesAndUsers() throws ExecutionException, InterruptedException {
        new StoredKafkaReaders(client, kafka).assertFindsOrdersByTime();
        if (level >= 3) {
            new StoredKafkaReaders(client, kafka).assertKept();
        }
        // The lease and the delay may have ended since the fixture was written. Their history stays.
        assertThat(explain(2).lastFailure()).isEqualTo("server is busy");
        assertThat(explain(3).deliveryCount()).isEqualTo(1);
        assertThat(explain(3).phase()).isIn(RecordPhase.LEASED, RecordPhase.WAITING, RecordPhase.READY);
        assertThat(client.security().users())
                .filteredOn(user -> user.name().equals("alice"))
                .singleElement()
                .matches(user -> user.hasPassword() && user.roles().equals(List.of("staff")));
        assertThat(client.security().permissions("alice")).contains(PERMISSION);
        if (level >= 2) {
            assertThat(client.security().permissions("alice")).contains(ON_SUBJECTS);
            try (Admin admin = Admin.create(kafkaSettings())) {
                assertThat(admin.listConsumerGroupOffsets("shop:web")
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .containsExactly(Map.entry(CLICKS, COMMITTED));
            }
        }
    }

    private RecordExplanation explain(long offset) {
        return client.queueGroups().explain(ORDERS, offset, "mail");
    }

    static List<String> values(HoldfastClient client, String topic) {
        List<String> values = new ArrayList<>();
        try (Reader reader = client.newReader(ReaderSettings.of(topic))) {
            reader.forEach(record -> values.add(new String(record.value(), UTF_8)));
        }
        return values;
    }
}
