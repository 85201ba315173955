package io.holdfast.chaos.transaction;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.holdfast.chaos.EmbeddedCluster;
import io.holdfast.cli.Main;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.client.Transaction;
import io.holdfast.client.TransactionSettings;
import io.holdfast.record.KeyHash;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.DescribeClusterRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.ReadConsistency;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.ReplicaStatus;
import io.holdfast.v1.Start;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What each kind of reader gets while a transaction is open, and after its end. */
@Tag("both-engines")
@Timeout(300)
class TransactionReadersIT {
    private static final int NODES = 3;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;
    private static Producer plain;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.start(NODES, List.of());
        client = cluster.connect();
        plain = client.newProducer();
    }

    @AfterAll
    static void stop() {
        plain.close();
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldHoldReadersBackOnEachReplicaUntilTheCommit() {
        String topic = create("held", TopicConfig.builder());
        plain.send(record(topic, "k", "before")).join();
        try (Producer producer = transactional(topic);
                Reader follower =
                        client.newReader(from(topic, Position.offset(1)).build())) {
            Transaction transaction = begin(producer, record(topic, "k", "inside"));
            plain.send(record(topic, "k", "after")).join();
            ByteString token = log(cluster.leaderOf(client, topic, 0))
                    .publish(PublishRequest.newBuilder()
                            .setTopic(topic)
                            .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("last")))
                            .build())
                    .getHeader()
                    .getSessionToken();
            ReadConsistency session =
                    ReadConsistency.newBuilder().setSessionToken(token).build();

            for (int node = 1; node <= NODES; node++) {
                cluster.awaitCaughtUp(client, node, topic, List.of(4L), PATIENCE);
                ReadResponse committed =
                        log(node).read(read(topic, 0).setConsistency(session).build());
                assertThat(values(committed)).containsExactly("before");
                assertThat(List.of(committed.getNextOffset(), committed.getHighWatermark()))
                        .containsOnly(1L);
                assertThat(log(node).read(read(topic, 3).build()).getNextOffset())
                        .isEqualTo(3);
                assertThat(values(log(node)
                                .read(read(topic, 1).setUncommitted(true).build())))
                        .containsExactly("inside", "after", "last");
                ReplicaStatus status = status(node, topic);
                assertThat(List.of(status.getStableOffset(), status.getHighWatermark()))
                        .containsExactly(1L, 4L);
                assertThat(status.getOldestTransaction()).isEqualTo(topic);
                assertThat(cluster.metric(node, "holdfast_stable_offset_lag")).isEqualTo(3);
            }
            assertThat(client.topics().offsets(topic, Position.latest())).containsExactly(1L);
            assertThat(client.topics()
                            .offsets(topic, Position.time(Instant.now().plusSeconds(60))))
                    .containsExactly(1L);
            assertThat(all(topic)).containsExactly("0=before");
            assertThat(follower.poll(Duration.ZERO)).isNull();

            transaction.commit();

            assertThat(next(follower, 3)).containsExactly("1=inside", "2=after", "3=last");
            for (int node = 1; node <= NODES; node++) {
                assertThat(values(log(node)
                                .read(read(topic, 0).setConsistency(session).build())))
                        .hasSize(4);
                assertThat(status(node, topic).hasStableOffset()).isFalse();
            }
        }
    }

    @Test
    void shouldMoveReadersPastAnAbortedEnd() throws Exception {
        String topic = create("aborted", TopicConfig.builder());
        plain.send(record(topic, "k", "before")).join();
        HttpRequest follow = HttpRequest.newBuilder(
                        URI.create(cluster.httpUrl(1) + "/v1/topics/aborted/records?from=earliest"))
                .build();
        try (Producer producer = transactional(topic);
                Stream<String> events = HttpClient.newHttpClient()
                        .send(follow, BodyHandlers.ofLines())
                        .body()) {
            Transaction transaction = begin(producer, record(topic, "k", "gone"), record(topic, "k", "gone"));
            var waiting = LogServiceGrpc.newFutureStub(cluster.channel(2))
                    .read(read(topic, 1)
                            .setWait(Durations.fromSeconds(PATIENCE.toSeconds()))
                            .build());

            transaction.abort();

            assertThat(waiting.get().getRecordsList()).isEmpty();
            await("the end of the transaction", PATIENCE, () -> latest(topic) == 3);
            for (int node = 1; node <= NODES; node++) {
                ReadResponse gap =
                        log(node).read(read(topic, 1).setUncommitted(true).build());
                assertThat(gap.getRecordsList()).isEmpty();
                assertThat(gap.getNextOffset()).isEqualTo(3);
            }
            assertThat(all(topic)).containsExactly("0=before");
            plain.send(record(topic, "k", "after")).join();
            assertThat(events.filter(line -> line.contains("\"record\"")).limit(2))
                    .satisfiesExactly(
                            first -> assertThat(first).contains("before"),
                            second -> assertThat(second).contains("after"));
        }
    }

    @Test
    void shouldBackUpAndRestoreOnlyCommittedRecords(@TempDir Path folder) {
        String topic = create("saved", TopicConfig.builder());
        try (Producer producer = transactional(topic)) {
            begin(producer, record(topic, "k", "gone")).abort();
            begin(producer, record(topic, "k", "kept")).commit();
            begin(producer, record(topic, "k", "gone")).abort();
            Transaction open = begin(producer, record(topic, "k", "later"));
            backup("create", folder);
            backup("restore", folder, "--topic=saved=first");
            open.commit();
            await("the end of the transaction", PATIENCE, () -> latest(topic) == 4);
        }
        backup("create", folder);
        backup("restore", folder, "--topic=saved=second");

        assertThat(all("first")).containsExactly("1=kept");
        assertThat(latest("first")).isEqualTo(3);
        assertThat(all("second")).containsExactly("1=kept", "3=later");
    }

    @Test
    void shouldCompactOnlyCommittedRecordsAndKeepTheLastOne() {
        Compaction atOnce = Compaction.builder()
                .after(Duration.ZERO)
                .within(Duration.ofSeconds(1))
                .keepTombstones(Duration.ofSeconds(1))
                .build();
        String topic = create("compacted", TopicConfig.builder());
        plain.send(record(topic, "k", "old")).join();
        plain.send(record(topic, "k", "new")).join();
        plain.send(ProducerRecord.of(topic, bytes("deleted"), null)).join();
        plain.send(ProducerRecord.of(topic, bytes("last"), null)).join();
        try (Producer producer = transactional(topic)) {
            begin(producer, record(topic, "other", "gone")).abort();
            Transaction transaction = begin(producer, record(topic, "k", "gone"));
            client.topics().update(topic, config -> config.compaction(atOnce));

            await("the first tombstone to go", PATIENCE, () -> !all(topic).contains("2=null"));
            transaction.abort();
        }

        assertThat(all(topic)).containsExactly("1=new", "3=null");
        client.topics().delete(topic); // a second backup would refuse it, because its tombstones go so soon
    }

    @Test
    void shouldDeleteNothingOfAnOpenTransaction() {
        String topic = create("retained", TopicConfig.builder());
        plain.send(record(topic, "k", "old")).join();
        try (Producer producer = transactional(topic)) {
            Transaction transaction = begin(producer, record(topic, "k", "inside"));
            plain.send(record(topic, "k", "after")).join();
            client.topics().update(topic, config -> config.retainFor(Duration.ofSeconds(1)));

            await("the old record to go", PATIENCE, () -> earliest(topic) > 0);
            assertThat(earliest(topic)).isEqualTo(1);
            transaction.commit();
        }
        await("the others to go", PATIENCE, () -> earliest(topic) == 3);
    }

    @Test
    void shouldKeepTheOrderOfAKeyThatMovesDuringATransaction() {
        String topic = create("split", TopicConfig.builder());
        String key = movingKey();
        try (Producer producer = transactional(topic)) {
            Transaction transaction = begin(producer, record(topic, key, "first"));
            split(topic);
            assertThat(plain.send(record(topic, key, "second")).join().partition())
                    .isEqualTo(1);

            assertThat(all(topic)).isEmpty();
            try (Reader earliest =
                            client.newReader(from(topic, Position.earliest()).build());
                    Reader latest =
                            client.newReader(from(topic, Position.latest()).build())) {
                transaction.commit();
                assertThat(next(earliest, 2)).containsExactly("0=first", "0=second");
                // It gets the first record only if its stream has opened before the commit.
                List<String> got = next(latest, 1);
                assertThat(got.contains("0=first") ? next(latest, 1) : got).containsExactly("0=second");
            }
        }
    }

    @Test
    void shouldGiveAGroupTheNewPartitionIfItsParentEndsInAbortedRecords() {
        String topic = create("gap", TopicConfig.builder());
        String key = movingKey();
        plain.send(record(topic, key, "before")).join();
        try (Producer producer = transactional(topic)) {
            Transaction transaction = begin(producer, record(topic, key, "gone"));
            split(topic);
            transaction.abort();
        }
        plain.send(record(topic, key, "after")).join();

        List<String> got = new ArrayList<>();
        try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.builder(topic, topic)
                .config(ConsumerGroupConfig.builder().start(Position.earliest()).build())
                .build())) {
            await("the records of both partitions", PATIENCE, () -> {
                for (ReceivedRecord record : consumer.poll(Duration.ofMillis(100))) {
                    got.add(text(record));
                    consumer.commit(record);
                }
                return got.size() >= 2;
            });
        }
        assertThat(got).containsExactly("0=before", "0=after");
    }

    /** A key that moves to the second partition. */
    private static String movingKey() {
        return IntStream.range(0, 100)
                .mapToObj(Integer::toString)
                .filter(one -> KeyHash.of(bytes(one)) >= KeyHash.rangeFirst(1, 2))
                .findFirst()
                .orElseThrow();
    }

    private static void split(String topic) {
        client.topics().update(topic, TopicConfig.builder().partitions(2).build());
        await(
                "the routes",
                PATIENCE,
                () -> client.topics().partitions(topic).stream()
                        .anyMatch(one -> one.keys().split() != null));
    }

    private static String create(String topic, TopicConfig.Builder config) {
        client.topics()
                .create(
                        topic,
                        config.partitions(1)
                                .replicas(NODES)
                                .partitioner(Partitioner.RANGES)
                                .build());
        cluster.leaderOf(client, topic, 0);
        return topic;
    }

    private static Producer transactional(String id) {
        return client.newTransactionalProducer(
                new TransactionSettings(id, Duration.ofMinutes(10)),
                ProducerSettings.builder().build());
    }

    /** Returns when the records are stored. */
    private static Transaction begin(Producer producer, ProducerRecord... records) {
        Transaction transaction = producer.beginTransaction();
        Stream.of(records).forEach(record -> transaction.send(record).join());
        return transaction;
    }

    private static ProducerRecord record(String topic, String key, String value) {
        return ProducerRecord.of(topic, bytes(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static LogServiceGrpc.LogServiceBlockingStub log(int node) {
        return LogServiceGrpc.newBlockingStub(cluster.channel(node));
    }

    private static ReadRequest.Builder read(String topic, long offset) {
        return ReadRequest.newBuilder()
                .setPartition(io.holdfast.v1.TopicPartition.newBuilder().setTopic(topic))
                .setStart(Start.newBuilder().setOffset(offset));
    }

    private static List<String> values(ReadResponse response) {
        return response.getRecordsList().stream()
                .map(one -> one.getRecord().getValue().toStringUtf8())
                .toList();
    }

    private static ReplicaStatus status(int node, String topic) {
        return ClusterServiceGrpc.newBlockingStub(cluster.channel(node))
                .describeCluster(DescribeClusterRequest.newBuilder()
                        .setReplicas(true)
                        .addTopics(topic)
                        .build())
                .getReplicas(0);
    }

    private static long earliest(String topic) {
        return client.topics().offset(TopicPartition.of(topic, 0), Position.earliest());
    }

    private static long latest(String topic) {
        return client.topics().offset(TopicPartition.of(topic, 0), Position.latest());
    }

    private static ReaderSettings.Builder from(String topic, Position start) {
        return ReaderSettings.builder(topic).from(start).follow(true);
    }

    private static List<String> all(String topic) {
        List<String> all = new ArrayList<>();
        try (Reader reader =
                client.newReader(from(topic, Position.earliest()).follow(false).build())) {
            reader.forEach(record -> all.add(text(record)));
        }
        return all;
    }

    private static List<String> next(Reader reader, int records) {
        return Stream.generate(() -> text(reader.poll(PATIENCE))).limit(records).toList();
    }

    private static String text(ReceivedRecord record) {
        assertThat(record).isNotNull();
        return record.offset() + "=" + (record.value() == null ? null : new String(record.value(), UTF_8));
    }

    private static void backup(String command, Path folder, String... options) {
        Stream<String> arguments =
                Stream.of("backup", command, folder.resolve("backups").toString(), "--address=" + cluster.address(1));
        assertThat(Main.execute(Stream.concat(arguments, Stream.of(options)).toArray(String[]::new)))
                .isZero();
    }
}
