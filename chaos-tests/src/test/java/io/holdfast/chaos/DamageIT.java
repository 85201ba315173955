package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScrubStatus;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Bad bytes on one disk: found by a reader or by scrubbing, replaced from the other replicas, nothing lost. */
class DamageIT extends CrashingCluster {
    private static final String TOPIC = "damage";
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final int RECORDS = 600;

    @BeforeAll
    static void start() throws Exception {
        share(List.of(
                "partitions.journal-size: 1MiB",
                "storage:",
                "  segment-size: 64KiB",
                "raft:",
                "  checkpoint-entries: 50"));
    }

    @Test
    void shouldReplaceWhatIsDamaged() throws Exception {
        client.topics().create(TOPIC, 2, 3);
        produce(0);
        produce(1);
        List<Long> ends = client.topics().offsets(TOPIC, Position.latest());
        int leader = cluster.leaderOf(client, TOPIC, 0);
        long whole = LogChecker.checksum(client, cluster.address(leader), TOPIC, 0, ends.get(0));
        int follower = leader % 3 + 1;

        flipAByte(follower, 0);
        TestCluster.await("scrubbing to find it", PATIENCE, () -> {
            ScrubStatus last = client.cluster().scrubStatus(cluster.address(follower));
            boolean isFound =
                    last.damaged().stream().anyMatch(found -> found.partition().partition() == 0);
            if (!isFound && !last.running()) { // a new scrub forgets what the last one has found
                client.cluster().startScrub(cluster.address(follower));
            }
            return isFound;
        });
        awaitReplaced(follower, 0, ends.get(0), 1);
        assertThat(LogChecker.checksum(client, cluster.address(follower), TOPIC, 0, ends.get(0)))
                .isEqualTo(whole);

        // The leader's, and a reader comes upon it.
        int leads = cluster.leaderOf(client, TOPIC, 1);
        flipAByte(leads, 1);
        long whole1 = LogChecker.checksum(client, cluster.address(leads % 3 + 1), TOPIC, 1, ends.get(1));
        assertThat(LogChecker.checksum(client, cluster.address(leads), TOPIC, 1, ends.get(1)))
                .as("what is damaged is read from another replica")
                .isEqualTo(whole1);
        awaitReplaced(leads, 1, ends.get(1), 2);
        assertThat(LogChecker.checksum(client, cluster.address(leads), TOPIC, 1, ends.get(1)))
                .isEqualTo(whole1);
    }

    /** The Raft log still has the headers of what the follower lacks; the records were trimmed. */
    @Test
    void shouldBringAFollowerUpToDateWhoseMissingRecordsWereTrimmed() throws Exception {
        String topic = "trimmed";
        create(topic, TopicConfig.builder().retainBytes(2 << 20));
        publishLarge(topic, 10);
        int stopped = cluster.leaderOf(client, topic, 0) % 3 + 1;
        cluster.awaitCaughtUp(client, stopped, topic, 0, 10, PATIENCE);
        cluster.kill(stopped);
        publishLarge(topic, 80);
        TestCluster.await("the log to be small", PATIENCE, () -> end(topic) - start(topic) <= 21);
        publishLarge(topic, 60); // until after a checkpoint: then the files go

        cluster.start(stopped);
        publishLarge(topic, 60);

        assertThat(end(topic)).isEqualTo(210);
        cluster.awaitCaughtUp(client, stopped, topic, 0, 210, PATIENCE);
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.replicas(client, node, topic).get(0).damage())
                    .as("damage on node %s", node)
                    .isEmpty();
        }
    }

    private static void create(String topic, TopicConfig.Builder config) {
        client.topics().create(topic, config.partitions(1).replicas(3).build());
    }

    /** Records of 100 kB, each in an entry of its own. */
    private static void publishLarge(String topic, int count) {
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of(topic, null, new byte[100_000])).join();
            }
        }
    }

    private static long start(String topic) {
        return client.topics().offsets(topic, Position.earliest()).get(0);
    }

    private static long end(String topic) {
        return client.topics().offsets(topic, Position.latest()).get(0);
    }

    private static void produce(int partition) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                byte[] value = (i + "x".repeat(800)).getBytes(UTF_8);
                sent.add(producer.send(ProducerRecord.of(TOPIC, partition, null, value)));
                if (i % 20 == 0) {
                    producer.flush();
                }
            }
        }
        sent.forEach(CompletableFuture::join);
    }

    /** In the middle of the oldest segment. */
    private static void flipAByte(int node, int partition) throws IOException {
        long topicId = client.topics().get(TOPIC).id();
        Path log = cluster.dataDirectory(node).resolve("partitions").resolve(topicId + "-" + partition);
        Path oldest;
        try (Stream<Path> files = Files.walk(log)) {
            oldest = files.filter(file -> file.toString().endsWith(".batches"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(oldest.toFile(), "rw")) {
            long middle = file.length() / 2;
            file.seek(middle);
            int before = file.read();
            file.seek(middle);
            file.write(before ^ 0x40);
        }
    }

    private static void awaitReplaced(int node, int partition, long end, int times) {
        TestCluster.await(
                "the damaged replica to be given up",
                PATIENCE,
                () -> client.cluster().events(0, Duration.ZERO).stream()
                                .filter(event -> event.text().contains("is damaged"))
                                .count()
                        >= times);
        Path kept = cluster.dataDirectory(node).resolve("damaged");
        TestCluster.await("its files to be set aside", PATIENCE, () -> Files.isDirectory(kept));
        cluster.awaitCaughtUp(client, node, TOPIC, partition, end, PATIENCE);
        TestCluster.await("a clean bill", PATIENCE, () -> {
            var replica = cluster.replicas(client, node, TOPIC).get(partition);
            return replica != null && replica.damage().isEmpty();
        });
    }
}
