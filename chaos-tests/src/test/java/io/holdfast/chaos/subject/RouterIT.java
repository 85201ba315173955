package io.holdfast.chaos.subject;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.chaos.OnlyOnRatis;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.v1.BackupServiceGrpc;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.RestoreBatchesRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Storing and the feed, on real partitions. Live messages may be lost when a leader changes or a link is slow, so the tests that expect all
 * of them use a partition with one replica, and subscribe on its node.
 */
@Tag("both-engines")
class RouterIT {
    private static final int NODES = 3;
    private static final int NATS_PORT = 4222;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static Producer producer;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(
                NODES, List.of("listen.nats-port=" + NATS_PORT, "partitions.hibernate-after=1s"));
        client = cluster.connect();
        producer = client.newProducer();
    }

    @AfterAll
    static void stop() {
        producer.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldFeedEachNewAndCommittedRecordOnce() throws IOException {
        int node = create("fed", 1);
        try (Connection subscriber = new Connection(node);
                Producer transactional = client.newTransactionalProducer(
                        new TransactionSettings("fed", Duration.ofMinutes(10)),
                        ProducerSettings.builder().build())) {
            subscriber.subscribe("fed.*");
            subscriber.subscribe("fed");
            restore(node, "fed", "restored");

            producer.send(record("fed", "produced")).join();
            producer.send(ProducerRecord.of("fed", null, "by name".getBytes(UTF_8)))
                    .join();
            LogServiceGrpc.newBlockingStub(cluster.channel(node))
                    .publish(PublishRequest.newBuilder()
                            .setTopic("fed")
                            .setSkipLive(true)
                            .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("quiet")))
                            .build());
            Transaction aborted = transactional.beginTransaction();
            aborted.send(record("fed", "aborted")).join();
            aborted.abort();
            Transaction committed = transactional.beginTransaction();
            committed.send(record("fed", "committed")).join();
            committed.commit();
            subscriber.awaitValue("committed");
            producer.send(record("fed", "due").withDeliverAt(Instant.now())).join();
            subscriber.awaitValue("due");
            subscriber.publish("fed.a", "published");
            subscriber.sync();
            producer.send(record("fed", "last")).join();
            subscriber.awaitValue("last");

            assertThat(subscriber.received)
                    .containsExactly("produced", "by name", "committed", "due", "published", "last");
        }
    }

    @Test
    @OnlyOnRatis
    void shouldLetAFedPartitionHibernateAndFeedTheRecordThatActivatesIt() throws IOException {
        int node = create("resting", 1);
        try (Connection subscriber = new Connection(node)) {
            subscriber.subscribe("resting.*");
            producer.send(record("resting", "before")).join();
            await(
                    "hibernation",
                    PATIENCE,
                    () -> cluster.replicas(client, node, "resting").values().stream()
                            .anyMatch(replica -> replica.role() == ReplicaRole.HIBERNATED));

            producer.send(record("resting", "after")).join();

            subscriber.awaitValue("after");
            assertThat(subscriber.received).containsExactly("before", "after");
        }
    }

    @Test
    void shouldStoreEachMessageOnceAndInOrderWhileTheLeaderRestarts() throws IOException {
        int leader = create("moving", NODES);
        int other = leader % NODES + 1;
        try (Connection publisher = new Connection(other)) {
            List<String> sent = publishDuring(publisher, "moving", () -> cluster.restart(leader));

            assertThat(stored(other, "moving", 0)).isEqualTo(sent);
        }
    }

    @Test
    void shouldKeepTheOrderOfASubjectWhilePartitionsAreAdded() throws IOException {
        int node = create("growing", NODES) % NODES + 1;
        try (Connection publisher = new Connection(node)) {
            List<String> sent = publishDuring(publisher, "growing", () -> {
                client.topics().update("growing", config -> config.partitions(2));
                await(
                        "messages in the new partition",
                        PATIENCE,
                        () -> client.topics().offsets("growing", Position.latest()).stream()
                                        .filter(end -> end > 0)
                                        .count()
                                == 2);
            });

            List<String> stored = stored(node, "growing", 0);
            stored.addAll(stored(node, "growing", 1));
            assertThat(bySubject(stored)).isEqualTo(bySubject(sent));
        }
    }

    @Test
    void shouldFeedOtherNodesFromEachLeaderAndNothingTwice() throws IOException {
        int leader = create("led", NODES);
        try (Connection subscriber = new Connection(leader % NODES + 1)) {
            subscriber.subscribe("led.*");
            produceUntilReceived(subscriber, "led", "first");

            CompletableFuture<Void> restart = inBackground(() -> cluster.restart(leader));
            for (int round = 0; !restart.isDone(); round++) {
                produceUntilReceived(subscriber, "led", "round " + round + ":");
            }
            restart.join();
            produceUntilReceived(subscriber, "led", "last");

            assertThat(subscriber.received).doesNotHaveDuplicates();
        }
    }

    /** The topic lists the subjects below its name. Returns the leader of its partition. */
    private static int create(String topic, int replicas) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(replicas)
                                .subjects(topic + ".>")
                                .partitioner(Partitioner.RANGES)
                                .build());
        // A node that has just started again may not have counted as available.
        for (int node = 1; node <= NODES; node++) {
            TopicServiceGrpc.TopicServiceBlockingStub topics = TopicServiceGrpc.newBlockingStub(cluster.channel(node));
            await("the topic on each node", PATIENCE, () -> {
                try {
                    return topics.getTopic(GetTopicRequest.newBuilder()
                                    .setName(topic)
                                    .setLinearizable(true)
                                    .build())
                            .hasTopic();
                } catch (StatusRuntimeException notYet) {
                    return false;
                }
            });
        }
        return cluster.leaderOf(client, topic, 0);
    }

    private static ProducerRecord record(String topic, String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8)).withSubject(topic + ".a");
    }

    private static void restore(int node, String topic, String value) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(1, null, value.getBytes(UTF_8), List.of()));
        RestoreBatchesRequest request = RestoreBatchesRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(topic))
                .setAppendTimeMs(System.currentTimeMillis())
                .addBatches(ByteString.copyFrom(batch.build()))
                .build();
        BackupServiceGrpc.newBlockingStub(cluster.channel(node)).restoreBatches(request);
    }

    /** Returns the values, each of which begins with the last token of its subject. */
    private static List<String> publishDuring(Connection publisher, String topic, Runnable change) {
        List<String> sent = new ArrayList<>();
        Runnable round = () -> {
            for (int i = 0; i < 26; i++) {
                char token = (char) ('a' + i);
                sent.add(token + Integer.toString(sent.size()));
                publisher.publish(topic + "." + token, sent.get(sent.size() - 1));
            }
            publisher.sync();
        };
        round.run();
        CompletableFuture<Void> changed = inBackground(change);
        while (!changed.isDone()) {
            round.run();
        }
        changed.join();
        round.run();
        return sent;
    }

    private static CompletableFuture<Void> inBackground(Runnable change) {
        return CompletableFuture.runAsync(change, task -> new Thread(task).start());
    }

    private static void produceUntilReceived(Connection subscriber, String topic, String prefix) {
        int[] count = new int[1];
        await("a live message", PATIENCE, () -> {
            producer.send(record(topic, prefix + count[0]++)).join();
            subscriber.sync();
            return subscriber.received.stream().anyMatch(value -> value.startsWith(prefix));
        });
    }

    private static List<String> stored(int node, String topic, int partition) {
        List<String> values = new ArrayList<>();
        await("the records of " + topic, PATIENCE, () -> {
            try {
                ReadResponse page = LogServiceGrpc.newBlockingStub(cluster.channel(node))
                        .read(ReadRequest.newBuilder()
                                .setPartition(TopicPartition.newBuilder()
                                        .setTopic(topic)
                                        .setPartition(partition))
                                .setStart(Start.newBuilder().setOffset(values.size()))
                                .build());
                page.getRecordsList()
                        .forEach(stored ->
                                values.add(stored.getRecord().getValue().toStringUtf8()));
                return values.size() == page.getHighWatermark();
            } catch (StatusRuntimeException noLeader) {
                return false;
            }
        });
        return values;
    }

    private static Map<Character, List<String>> bySubject(List<String> values) {
        return values.stream().collect(Collectors.groupingBy(value -> value.charAt(0)));
    }

    /** A session that does not await its messages: a connection in the protocol of NATS. Its values are single lines of ASCII. */
    private static final class Connection implements AutoCloseable {
        final List<String> received = new ArrayList<>();
        private final Socket socket;
        private final BufferedReader in;

        Connection(int node) throws IOException {
            String address = cluster.address(node);
            socket = new Socket(address.substring(0, address.lastIndexOf(':')), NATS_PORT);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            send("CONNECT {\"verbose\":false}");
        }

        void subscribe(String filter) {
            send("SUB " + filter + " " + filter);
            sync();
        }

        void publish(String subject, String value) {
            send("PUB " + subject + " " + value.length() + "\r\n" + value);
        }

        void sync() {
            send("PING");
            String line;
            do {
                line = next();
            } while (!line.equals("PONG"));
        }

        void awaitValue(String value) {
            while (!received.contains(value)) {
                next();
            }
        }

        private String next() {
            try {
                String line = in.readLine();
                assertThat(line).isNotNull().doesNotStartWith("-ERR");
                if (line.startsWith("MSG")) {
                    received.add(in.readLine());
                } else if (line.equals("PING")) {
                    send("PONG");
                }
                return line;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void send(String line) {
            try {
                socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
