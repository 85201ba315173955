package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.Subscription;
import io.holdfast.client.SubscriptionSettings;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.FindRecordsRequest;
import io.holdfast.v1.FindRecordsResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.StreamConfig;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Damage that nobody has noticed when replicas are copied, deleted or read, and damage on several replicas. */
class HiddenDamageIT {
    private static final int RECORDS = 6;
    private static final int RECORD_BYTES = 100_000;

    private static EmbeddedCluster cluster;
    private static HoldfastClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of("storage.segment-size=64KiB", RunningCluster.KAFKA));
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.passed();
        cluster.close();
    }

    @Test
    void shouldRepairTwoReplicasFromTheThird() throws IOException {
        int leader = fill("two", 3);
        flip("two", leader, 1);
        flip("two", leader % 3 + 1, 3);

        IntStream.rangeClosed(1, 3).forEach(node -> client.cluster().startScrub(cluster.address(node)));

        awaitReplaced("two", List.of(leader, leader % 3 + 1));
        awaitIntact("two", 3);
    }

    @Test
    void shouldKeepAnIntactReplicaIfTheOneThatShouldStayIsDamaged() throws IOException {
        int leader = fill("fewer", 3);
        flip("fewer", leader, 2);

        client.topics().update("fewer", config -> config.replicas(1));

        awaitIntact("fewer", 1);
        assertThat(route("fewer").replicaNodes()).doesNotContain(leader);
    }

    @Test
    void shouldReadAroundDamageAndFailWhereEveryReplicaHasIt() throws IOException {
        fill("all", 3);
        for (int node = 1; node <= 3; node++) {
            flip("all", node, node);
        }

        for (int node = 1; node <= 3; node++) {
            assertThat(readOne("all", node, node)).isEqualTo(node);
        }
        assertThat(readAll("all")).isEqualTo(RECORDS);
        assertThat(fetchAll("all")).isEqualTo(RECORDS);

        for (int node = 1; node <= 3; node++) {
            flip("all", node, 4);
        }
        assertThatThrownBy(() -> readAll("all"))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DATA_DAMAGED));
        assertThatThrownBy(() -> fetchAll("all")).hasMessageContaining("corrupt message when fetching offset 4");
        assertThatThrownBy(() -> readOne("all", 1, 4)).hasMessageContaining("no replica can read");
        try (Subscription subscription = client.subjects()
                .subscribe(SubscriptionSettings.builder("all")
                        .from(Position.earliest())
                        .build())) {
            assertThatThrownBy(
                            () -> IntStream.range(0, RECORDS).forEach(i -> subscription.poll(RunningCluster.PATIENCE)))
                    .hasMessageContaining("no replica can read");
        }
    }

    @Test
    void shouldFindTheRecordsOfAStreamAroundDamage() throws IOException {
        CreateTopicRequest.Builder create = CreateTopicRequest.newBuilder().setName("stream");
        create.getConfigBuilder().setReplicas(3).setStream(StreamConfig.getDefaultInstance());
        TopicServiceGrpc.newBlockingStub(cluster.channel(1)).createTopic(create.build());
        int follower = fill("stream") % 3 + 1;
        flip("stream", follower, 0);

        FindRecordsResponse found = StreamServiceGrpc.newBlockingStub(cluster.channel(follower))
                .findRecords(FindRecordsRequest.newBuilder()
                        .setTopic("stream")
                        .setRecordsMax(1)
                        .build());

        assertThat(found.getRecords(0).getOffset()).isZero();
    }

    @Test
    void shouldSayToRetryWhileTheIntactReplicaIsAway() throws IOException {
        fill("away", 3);
        client.queueGroups().create("away", "work", QueueGroupConfig.builder().build());
        cluster.stop(3);
        flip("away", 1, 0);
        flip("away", 2, 0);
        PollRequest poll = PollRequest.newBuilder()
                .setTopic("away")
                .setGroup("work")
                .setMember("me")
                .build();

        try {
            assertThatThrownBy(() -> readOne("away", 1, 0)).hasMessageStartingWith("UNAVAILABLE");
            assertThatThrownBy(() ->
                            QueueServiceGrpc.newBlockingStub(cluster.channel(1)).poll(poll))
                    .hasMessageStartingWith("UNAVAILABLE");
        } finally {
            cluster.start(3);
        }

        awaitIntact("away", 3);
    }

    @Test
    void shouldReadUpToTheDamagedBatchOfASegment() throws IOException {
        client.topics().create("small", 1, 1);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                byte[] value = new byte[10_000]; // too large to wait in a write buffer
                new Random(i).nextBytes(value);
                producer.send(ProducerRecord.of("small", null, value)).join();
            }
        }
        int node = route("small").replicaNodes().get(0);

        Path segment = segment("small", node, 0);
        flip(segment, Files.size(segment) - 1);

        try (Reader reader = client.newReader(ReaderSettings.builder("small").build())) {
            for (int i = 0; i < RECORDS - 1; i++) {
                assertThat(reader.poll(RunningCluster.PATIENCE)).isNotNull();
            }
            assertThatThrownBy(() -> reader.poll(RunningCluster.PATIENCE)).hasMessageContaining("damaged");
        }
    }

    /** Writes records, each into a segment of its own. Returns the preferred leader. */
    private static int fill(String topic, int replicas) {
        client.topics().create(topic, 1, replicas);
        return fill(topic);
    }

    private static int fill(String topic) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of(topic, null, value)).join();
            }
        }
        List<Integer> nodes = route(topic).replicaNodes();
        nodes.forEach(node -> cluster.awaitCaughtUp(client, node, topic, 0, RECORDS, RunningCluster.PATIENCE));
        return nodes.get(0);
    }

    private static PartitionDescription route(String topic) {
        return client.topics().partitions(topic).get(0);
    }

    private static Path segment(String topic, int node, int number) {
        return cluster.dataDirectory(node)
                .resolve("partitions/" + client.topics().get(topic).id() + "-0/log-0/000000000" + number + ".batches");
    }

    private static void flip(String topic, int node, int offset) throws IOException {
        flip(segment(topic, node, offset), RECORD_BYTES / 2);
    }

    private static void flip(Path segment, long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            int before = file.read();
            assertThat(before).isNotNegative();
            file.seek(position);
            file.write(before ^ 1);
        }
    }

    /** The number of records that Kafka's consumer gets. It checks their checksums. */
    private static int fetchAll(String topic) {
        var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", cluster.kafkaAddresses()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            return KafkaCluster.poll(consumer, RECORDS).size();
        }
    }

    /** The offset of the record that a single read at a node returns. */
    private static long readOne(String topic, int node, long offset) {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(topic))
                .setStart(Start.newBuilder().setOffset(offset))
                .setBytesMax(1)
                .build();
        return LogServiceGrpc.newBlockingStub(cluster.channel(node))
                .read(request)
                .getRecords(0)
                .getOffset();
    }

    private static int readAll(String topic) {
        int count = 0;
        try (Reader reader = client.newReader(ReaderSettings.builder(topic).build())) {
            while (count < RECORDS && reader.poll(RunningCluster.PATIENCE) != null) {
                count++;
            }
        }
        return count;
    }

    private static void awaitReplaced(String topic, List<Integer> nodes) {
        String name = client.topics().get(topic).id() + "-0";
        for (int node : nodes) {
            RunningCluster.await("node " + node + " to set its replica aside", RunningCluster.PATIENCE, () -> {
                String[] kept =
                        cluster.dataDirectory(node).resolve("damaged").toFile().list();
                return kept != null && List.of(kept).stream().anyMatch(one -> one.endsWith("-" + name));
            });
        }
    }

    private static void awaitIntact(String topic, int replicas) {
        RunningCluster.await(replicas + " intact replicas", RunningCluster.PATIENCE, () -> {
            var all = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> cluster.replicas(client, node, topic).get(0))
                    .filter(replica -> replica != null)
                    .toList();
            return all.size() == replicas
                    && all.stream()
                            .allMatch(replica -> replica.damage().isEmpty() && replica.highWatermark() == RECORDS);
        });
        for (int node : route(topic).replicaNodes()) {
            assertThat(LogChecker.read(client, cluster.address(node), topic, 0, RECORDS))
                    .hasSize(RECORDS);
        }
    }
}
