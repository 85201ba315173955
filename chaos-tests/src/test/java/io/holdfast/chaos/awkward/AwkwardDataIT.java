package io.holdfast.chaos.awkward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.holdfast.build.Seeds;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.awkward.AdminDoor.Committed;
import io.holdfast.cli.Main;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.testing.EmbeddedNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one protocol stores, every other one shows unchanged, and so does a cluster that was restored from a backup. */
class AwkwardDataIT {
    private static final long SEED = Seeds.first();
    private static final int RECORDS = 40;
    private static final int TOPICS = 12;

    private static EmbeddedNode node;
    private static EmbeddedNode restored;
    private static HoldfastClient client;
    private static HoldfastClient restoredClient;
    private static Awkward awkward;

    @TempDir
    Path backup;

    @BeforeAll
    static void start() {
        awkward = new Awkward(SEED);
        node = EmbeddedNode.start();
        restored = EmbeddedNode.start();
        client = node.connect();
        restoredClient = restored.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        restoredClient.close();
        node.close();
        restored.close();
    }

    @Test
    void shouldShowEachRecordUnchangedThroughEveryProtocol() throws Exception {
        String topic = newTopic();
        client.queueGroups().create(topic, "kafka", QueueGroupConfig.builder().build());
        List<Door> doors = List.of(new JavaDoor(node), new GrpcDoor(node), new HttpDoor(node), new KafkaDoor(node));
        List<Content> written = new ArrayList<>();
        try {
            for (Door door : doors) {
                List<Content> records = awkward.records(RECORDS, door::takesTime);
                door.write(topic, records);
                written.addAll(records);
            }

            for (Door door : doors) {
                for (Map.Entry<String, Door.Reading> reading : door.readings().entrySet()) {
                    assertThat(reading.getValue().first(written.size(), topic))
                            .as("%s, seed %d", reading.getKey(), SEED)
                            .containsExactlyElementsOf(written);
                }
            }
        } finally {
            doors.forEach(Door::close);
        }
        backUpAndRestore(topic);
        try (JavaDoor door = new JavaDoor(restored)) {
            assertThat(door.read(topic)).as("seed %d", SEED).containsExactlyElementsOf(written);
        }
    }

    /** NATS has no keys, and only some headers. So it shows the values, and no header breaks its client. */
    @Test
    void shouldShowEachValueToANatsSubscriber() throws Exception {
        String topic = newTopic();
        client.topics().update(topic, config -> config.subjects("awkward.>"));
        List<Content> written = awkward.records(RECORDS, time -> true);
        try (NatsClients nats = new NatsClients();
                Producer producer = client.newProducer()) {
            Connection subscriber = nats.connect(node.natsUrl());
            Subscription subscription = subscriber.subscribe("awkward.*");
            subscriber.flush(RunningCluster.PATIENCE);

            written.forEach(
                    content -> producer.send(JavaDoor.record(topic, content).withSubject("awkward.data")));

            for (Content content : written) {
                Message message = NatsClients.next(subscription);
                assertThat(message.getSubject()).isEqualTo("awkward.data");
                assertThat(Content.hex(message.getData()))
                        .as("seed %d", SEED)
                        .isEqualTo(content.value() == null ? "" : content.value());
            }
            assertThat(subscriber.getStatistics().getReconnects()).isZero();
        }
    }

    /** The topic of a queue takes any record. AMQP shows its value, and no key or header breaks its client. */
    @Test
    void shouldShowEachValueToAnAmqpConsumer() throws Exception {
        List<Content> written = awkward.records(RECORDS, time -> true);
        try (AmqpClients amqp = new AmqpClients();
                JavaDoor door = new JavaDoor(node)) {
            Channel channel = amqp.connect(node.gatewayAddress("amqp")).createChannel();
            String queue = channel.queueDeclare("awkward-queue", true, false, false, null)
                    .getQueue();

            door.write(queue, written);

            BlockingQueue<Delivery> deliveries = AmqpClients.consume(channel, queue, true);
            for (Content content : written) {
                assertThat(Content.hex(AmqpClients.next(deliveries).getBody()))
                        .as("seed %d", SEED)
                        .isEqualTo(content.value() == null ? "" : content.value());
            }
            channel.queueDelete(queue);
        }
    }

    /** No key or header breaks or forges a frame. */
    @Test
    void shouldShowEachValueToAStompSubscriber() throws Exception {
        String queue = "awkward-stomp";
        List<Content> written = awkward.records(RECORDS, time -> true);
        try (StompWire stomp = StompWire.connected(node.stompAddress());
                JavaDoor door = new JavaDoor(node)) {
            stomp.confirmed("SUBSCRIBE", "", "id:1", "destination:/queue/" + queue, "auto-delete:true");

            door.write(queue, written);

            for (Content content : written) {
                assertThat(Content.hex(stomp.next().body().getBytes(ISO_8859_1)))
                        .as("seed %d", SEED)
                        .isEqualTo(content.value() == null ? "" : content.value());
            }
            stomp.confirmed("DISCONNECT", "");
        }
    }

    @Test
    void shouldRestoreScheduledRecordsUnchanged() {
        String topic = newTopic();
        Instant later = Instant.now().plus(Duration.ofDays(1));
        List<ProducerRecord> records = awkward.records(RECORDS, time -> true).stream()
                .map(content -> JavaDoor.record(topic, content).withDeliverAt(later))
                .toList();
        try (Producer producer = client.newProducer()) {
            records.stream().map(producer::send).toList().forEach(CompletableFuture::join);
        }

        backUpAndRestore(topic);

        assertThat(restoredClient.schedules().list(topic, "", RECORDS).records())
                .as("seed %d", SEED)
                .map(scheduled -> content(scheduled.record()))
                .containsExactlyElementsOf(
                        records.stream().map(AwkwardDataIT::content).toList());
    }

    private static Content content(ProducerRecord record) {
        return JavaDoor.content(record.key(), record.value(), record.headers(), record.timestampMs());
    }

    @Test
    void shouldShowEachMessageUnchangedToSubscribers() throws Exception {
        String subject = "odd.\u00fc+%&#/\"\\;=.a*.>b.\ud83d\ude00";
        client.topics().update(newTopic(), config -> config.subjects("odd.>"));
        try (GrpcDoor grpc = new GrpcDoor(node);
                HttpDoor http = new HttpDoor(node)) {
            List<Content> written = new ArrayList<>(awkward.records(RECORDS, grpc::takesTime));
            written.addAll(awkward.records(RECORDS, http::takesTime));

            grpc.publishMessages(subject, written.subList(0, RECORDS));
            http.publishMessages(subject, written.subList(RECORDS, written.size()));

            List<Content> stored = written.stream()
                    .map(content -> content.withSubject(subject))
                    .toList();
            assertThat(grpc.subscribe(stored.size(), subject))
                    .as("seed %d", SEED)
                    .isEqualTo(stored);
            assertThat(http.subscribe(stored.size(), subject))
                    .as("seed %d", SEED)
                    .isEqualTo(stored);
        }
    }

    @Test
    void shouldRedriveDeadLettersUnchanged() {
        String topic = newTopic();
        List<Content> written = awkward.records(RECORDS, time -> true);
        try (JavaDoor door = new JavaDoor(node)) {
            door.write(topic, written);
        }
        List<Content> again = new ArrayList<>();
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.builder(topic, "mail")
                .createWith(QueueGroupConfig.builder()
                        .lease(RunningCluster.PATIENCE)
                        .build())
                .build())) {
            written.forEach(one -> consumer.poll(RunningCluster.PATIENCE).reject(awkward.text()));
            DeadLetters letters = client.deadLetters(topic, "mail");
            RunningCluster.await("all dead letters", RunningCluster.PATIENCE, () -> letters.count() == RECORDS);
            // The records must come from the letters.
            client.topics().trim(client.topics().partitions(topic).get(0).partition(), RECORDS);

            assertThat(letters.redrive(letters.list())).allMatch(result -> result.error() == null);

            while (again.size() < RECORDS) {
                QueueDelivery delivery = consumer.poll(RunningCluster.PATIENCE);
                ReceivedRecord record = delivery.record();
                again.add(JavaDoor.content(record.key(), record.value(), record.headers(), record.timestampMs()));
                delivery.accept();
            }
        }
        assertThat(again).as("seed %d", SEED).containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    void shouldShowGroupsAndSettingsUnchangedThroughEveryProtocol() throws Exception {
        String read = newTopic();
        try (JavaDoor door = new JavaDoor(node)) {
            door.write(read, awkward.records(RECORDS, time -> true));
        }
        Map<String, Committed> groups = new HashMap<>();
        Map<String, Settings> topics = new HashMap<>();
        List<AdminDoor> doors = new ArrayList<>();
        List<AdminDoor> restoredDoors = new ArrayList<>();
        // Only a whole backup restores consumer groups, and it needs an empty cluster.
        EmbeddedNode empty = EmbeddedNode.start();
        try {
            doors.addAll(adminDoors(node));
            restoredDoors.addAll(adminDoors(empty));
            for (String group : awkward.groups()) {
                Committed committed = new Committed(groups.size() % RECORDS, awkward.metadata());
                doors.get(groups.size() % doors.size()).commit(group, read, committed);
                groups.put(group, committed);
            }
            while (topics.size() < TOPICS) {
                String topic = awkward.topic();
                Settings settings = awkward.settings();
                doors.get(topics.size() % doors.size()).createTopic(topic, settings);
                topics.put(topic, settings);
            }

            backUpAndRestore(empty);

            for (AdminDoor door : Iterables.concat(doors, restoredDoors)) {
                String who = door.getClass().getSimpleName() + (doors.contains(door) ? "" : ", restored");
                assertThat(door.groups()).as("%s, seed %d", who, SEED).isEqualTo(groups.keySet());
                for (Map.Entry<String, Committed> group : groups.entrySet()) {
                    assertThat(door.committed(group.getKey(), read))
                            .as("%s, group '%.100s', seed %d", who, group.getKey(), SEED)
                            .isEqualTo(group.getValue());
                }
                for (Map.Entry<String, Settings> topic : topics.entrySet()) {
                    assertThat(door.settings(topic.getKey()))
                            .as("%s, seed %d", who, SEED)
                            .isEqualTo(topic.getValue());
                }
            }
            for (String group : groups.keySet()) {
                awkward.one(doors).deleteGroup(group);
            }
            assertThat(client.consumerGroups().list()).as("seed %d", SEED).isEmpty();
        } finally {
            Iterables.concat(doors, restoredDoors).forEach(AdminDoor::close);
            empty.close();
        }
    }

    private static List<AdminDoor> adminDoors(EmbeddedNode to) {
        return List.of(new JavaAdminDoor(to), new HttpAdminDoor(to), new KafkaAdminDoor(to));
    }

    private static String newTopic() {
        return client.topics().create(awkward.topic(), 1, 1).name();
    }

    private void backUpAndRestore(String topic) {
        backUpAndRestore(restored, "--topic=" + topic);
    }

    private void backUpAndRestore(EmbeddedNode into, String... options) {
        assertThat(Main.execute("backup", "create", backup.toString(), "-a", node.address()))
                .isZero();
        List<String> restore = new ArrayList<>(List.of("backup", "restore", backup.toString(), "-a", into.address()));
        restore.addAll(List.of(options));
        assertThat(Main.execute(restore.toArray(String[]::new)))
                .as("seed %d", SEED)
                .isZero();
    }
}
