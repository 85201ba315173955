package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hibernated partitions lose no records, serve no stale reads, and are activated quickly. */
@OnlyOnRatis
@Tag("loss")
class HibernationIT extends CrashingCluster {
    private static final String TOPIC = "fresh";
    private static final long SEED = Seeds.first();
    private static final int PARTITIONS = 4;
    private static final int KILLS = Integer.getInteger("holdfast.kills", 3);
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final List<String> SHORT_NAPS = List.of("partitions:", "  hibernate-after: 300ms");

    @BeforeAll
    static void start() throws Exception {
        share(SHORT_NAPS);
    }

    @AfterEach
    void deleteTopic() {
        if (!client.topics().list(TOPIC).isEmpty()) {
            client.topics().delete(TOPIC);
        }
    }

    @Test
    void shouldHibernateWhenIdleAndActivateOnlyForWrites() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        awaitHibernation(); // new partitions are hibernated
        try (Producer producer = client.newProducer()) {
            for (int round = 1; round <= 3; round++) {
                send(producer, 100);
                awaitHibernation();

                for (int node = 1; node <= 3; node++) {
                    assertThat(readAll(node))
                            .as("records that node %s serves while hibernated", node)
                            .isEqualTo(100 * round);
                }
                assertThat(cluster.replicas(client, 1, TOPIC).values())
                        .as("reading activated the partitions")
                        .allMatch(HibernationIT::isHibernated);
            }
        }
    }

    /** Each write would wake all replicas again, and wait for that. */
    @Test
    void shouldStayActiveBetweenRegularWrites() throws Exception {
        client.topics().create(TOPIC, 1, 3);
        int gapsInARow = 0;
        try (Producer producer = client.newProducer()) {
            while (gapsInARow < 4) {
                send(producer, 1);
                Thread.sleep(1_500); // five times as long as an idle partition stays active
                boolean isActive =
                        cluster.replicas(client, 1, TOPIC).values().stream().noneMatch(HibernationIT::isHibernated);
                gapsInARow = isActive ? gapsInARow + 1 : 0;
            }
        }
        awaitHibernation(1);
    }

    /** Needs a machine that has nothing else to do. */
    @Test
    @Tag("slow")
    void shouldActivateWithinTwoSeconds() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        try (Producer producer = client.newProducer()) {
            send(producer, 100);
            awaitHibernation();
            long before = System.nanoTime();
            producer.send(ProducerRecord.of(TOPIC, "late".getBytes(UTF_8), "riser".getBytes(UTF_8)))
                    .join();
            double activationMs = (System.nanoTime() - before) / 1e6;
            System.out.printf(Locale.ROOT, "the write that activated a partition took %.0f ms%n", activationMs);
            assertThat(activationMs).isLessThan(2_000);
        }
    }

    @Test
    void shouldServeNothingStaleAfterTheOthersHaveGoneOn() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        try (Producer producer = client.newProducer()) {
            send(producer, 100);
            for (int round = 1; round <= 2; round++) {
                awaitHibernation();
                cluster.kill(round); // hibernated, with all records
                send(producer, 100);

                cluster.start(round);

                // The replica still counts itself as hibernated. A linearizable read must not rely on that.
                assertThat(readAll(round)).isEqualTo(100 + 100 * round);
            }
        }
        List<Long> ends = ends();
        for (int node = 1; node <= 3; node++) {
            cluster.awaitCaughtUp(client, node, TOPIC, ends, PATIENCE);
        }
        awaitHibernation();
    }

    @Test
    void shouldTakeBackANodeThatLostItsDiskDuringHibernation() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        try (Producer producer = client.newProducer()) {
            send(producer, 200);
        }
        List<Long> ends = ends();
        awaitHibernation();
        int wiped = cluster.leaderOf(client, TOPIC, 0);
        cluster.kill(wiped);
        LocalCluster.deleteTree(cluster.dataDirectory(wiped));

        cluster.start(wiped);

        cluster.awaitCaughtUp(client, wiped, TOPIC, ends, PATIENCE);
        awaitHibernation();
        assertThat(readAll(1)).isEqualTo(200);
    }

    @Test
    void shouldActivateWithoutTheOneThatShouldLeadIfItCannot() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        try (Producer producer = client.newProducer()) {
            send(producer, 100);
            awaitHibernation();
            int first = cluster.leaderOf(client, TOPIC, 0);
            cluster.kill(first);
            try (var groups = Files.list(cluster.dataDirectory(first).resolve("raft"))) {
                groups.filter(group -> cluster.isOfTopic(client, group, TOPIC)).forEach(LocalCluster::deleteTree);
            }
            cluster.start(first);
            TestCluster.await(
                    "node " + first + " to lead again, in theory",
                    PATIENCE,
                    () -> cluster.leaderOf(client, TOPIC, 0) == first);

            send(producer, 100);

            assertThat(ends().stream().mapToLong(end -> end).sum()).isEqualTo(200);
            int healthy = first % 3 + 1;
            assertThat(readAll(healthy)).isEqualTo(200);
        }
    }

    /** A node that is full of groups without a leader closes them: others may have one. */
    @Tag("slow")
    @Test
    void shouldMakeRoomWhenNoLeaderIsFound() throws Exception {
        try (EmbeddedCluster full =
                        EmbeddedCluster.start(3, List.of("partitions:", "  open-max: 2", "  hibernate-after: 1h"));
                HoldfastClient its = full.connect()) {
            its.topics().create(TOPIC, 2, 3);
            try (Producer producer = its.newProducer()) {
                send(producer, 50);
                full.kill(2, 3);
                TestCluster.await(
                        "one to be closed, which makes room enough",
                        PATIENCE,
                        () -> full.replicas(its, 1, TOPIC).values().stream()
                                        .filter(HibernationIT::isHibernated)
                                        .count()
                                > 0);
                full.startKilled();
                send(producer, 50);
            }
            assertThat(its.topics().offsets(TOPIC, Position.latest()).stream()
                            .mapToLong(end -> end)
                            .sum())
                    .isEqualTo(100);
            full.passed();
        }
    }

    /** What waits its turn on a node is sent once: else a node with much to do is soon busy with nothing but repetitions. */
    @Tag("slow")
    @Test
    void shouldSendOnceWhatWaitsForItsPartitionToActivate() throws Exception {
        int many = 200;
        try (TestCluster asleep = TestCluster.start(3, List.of());
                HoldfastClient its = asleep.connect()) {
            its.topics().create(TOPIC, many, 3);
            try (Producer producer = its.newProducer()) {
                List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
                for (int partition = 0; partition < many; partition++) {
                    sent.add(producer.send(ProducerRecord.of(TOPIC, partition, null, "record".getBytes(UTF_8))));
                }
                sent.forEach(CompletableFuture::join);
            }
            double batches = 0;
            for (int node = 1; node <= 3; node++) {
                batches += asleep.metric(node, "holdfast_append_latency_count");
            }
            assertThat(batches).as("batches that were stored, or had been").isEqualTo(many);
            asleep.passed();
        }
    }

    @Tag("slow")
    @Test
    void shouldLoseNothingWhenNodesDieWhilePartitionsHibernateAndActivate() throws Exception {
        Random random = new Random(SEED);
        client.topics().create(TOPIC, PARTITIONS, 3);
        // A record every 250 ms over 12 keys: partitions hibernate and are activated all the time.
        try (KeyedLoad load = new KeyedLoad(client, TOPIC, 12, 4, 100)) {
            load.awaitProgress(5, PATIENCE);
            for (int i = 0; i < KILLS; i++) {
                Thread.sleep(random.nextInt(1_500));
                int victims = 1 + random.nextInt(3);
                List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3));
                while (nodes.size() > victims) {
                    nodes.remove(random.nextInt(nodes.size()));
                }
                cluster.kill(nodes.stream().mapToInt(node -> node).toArray());
                Thread.sleep(random.nextInt(1_000));
                cluster.startKilled();
                load.awaitProgress(3, PATIENCE);
            }
            load.finish();
            assertThat(load.failures()).isEmpty();
            assertThat(LogChecker.check(cluster, client, load, TOPIC, PARTITIONS))
                    .isEmpty();
            System.out.println(load.acknowledgedCount() + " records acknowledged, nothing lost or doubled");
        }
    }

    /** No other node wakes the partitions that the dead one led. */
    @Test
    void shouldActivateForScheduledRecordsAfterTheLeaderHasDied() throws Exception {
        Instant due = Race.win(Duration.ofSeconds(12), time -> {
            startKilled(); // a slow run may have killed a leader before
            deleteTopic();
            client.topics().create(TOPIC, 3, 3);
            Instant then = Instant.now().plus(time);
            try (Producer producer = client.newProducer()) {
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(ProducerRecord.of(TOPIC, partition, null, "good morning".getBytes(UTF_8))
                                    .withDeliverAt(then))
                            .join();
                }
            }
            TestCluster.await(
                    "the replicas on node 1 to hibernate",
                    PATIENCE,
                    () -> cluster.replicas(client, 1, TOPIC).values().stream()
                                    .filter(HibernationIT::isHibernated)
                                    .count()
                            == 3);
            assertThat(client.schedules().list(TOPIC, "", 10).totalRecords()).isEqualTo(3);
            cluster.kill(cluster.leaderOf(client, TOPIC, 0));
            return then;
        });

        List<ReceivedRecord> records = new ArrayList<>();
        TestCluster.await("all records", PATIENCE, () -> {
            records.clear();
            try (Reader reader = client.newReader(ReaderSettings.of(TOPIC))) {
                reader.forEach(records::add);
            }
            return records.size() >= 3;
        });
        assertThat(records).hasSize(3);
        for (ReceivedRecord record : records) {
            long late = record.appendTimeMs() - due.toEpochMilli();
            System.out.println(
                    "partition " + record.partition() + " was activated and had its record " + late + " ms late");
            assertThat(late).isNotNegative();
        }
    }

    private static void send(Producer producer, int records) {
        List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            sent.add(producer.send(
                    ProducerRecord.of(TOPIC, ("key " + i).getBytes(UTF_8), ("record " + i).getBytes(UTF_8))));
        }
        sent.forEach(CompletableFuture::join);
    }

    /** How many records a node serves to a reader that wants all that is acknowledged. */
    private static int readAll(int node) {
        int records = 0;
        try (Reader reader = client.newReader(ReaderSettings.builder(TOPIC)
                .node(cluster.address(node))
                .mode(ReadMode.leader())
                .build())) {
            for (ReceivedRecord record : reader) {
                assertThat(record.value()).isNotEmpty();
                records++;
            }
        }
        return records;
    }

    private static List<Long> ends() {
        return client.topics().offsets(TOPIC, Position.latest());
    }

    private static boolean isHibernated(ReplicaDescription replica) {
        return replica.role() == ReplicaRole.HIBERNATED;
    }

    private static void awaitHibernation() {
        awaitHibernation(PARTITIONS);
    }

    private static void awaitHibernation(int partitions) {
        TestCluster.await("all replicas to rest", PATIENCE, () -> {
            for (int node = 1; node <= 3; node++) {
                Collection<ReplicaDescription> replicas =
                        cluster.replicas(client, node, TOPIC).values();
                if (replicas.size() != partitions || !replicas.stream().allMatch(HibernationIT::isHibernated)) {
                    return false;
                }
            }
            return true;
        });
    }
}
