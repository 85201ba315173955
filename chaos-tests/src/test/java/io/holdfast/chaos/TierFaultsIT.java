package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReadMode;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.Subscription;
import io.holdfast.client.SubscriptionSettings;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.record.Compression;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and the store fail, and nothing is lost. */
@Tag("both-engines")
class TierFaultsIT extends TierCluster {
    @TempDir
    static Path folder;

    private static Path store;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, SETTINGS);
        await("the feature level", PATIENCE, () -> client.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
        store = folder.resolve("store");
        assertThatThrownBy(() -> client.tier().set(store.toString(), "")).hasMessageContaining("there is no folder");
        client.tier().set(Files.createDirectory(store).toString(), "");
    }

    @Test
    void shouldDeleteOnlyItsTemporaryFilesAtAStart() throws IOException {
        List<Path> others = new ArrayList<>();
        List<Path> temporary = new ArrayList<>();
        for (String name : List.of("tier", "uploads")) {
            Path place = cluster.dataDirectory(1).resolve(name);
            others.add(Files.createFile(
                    Files.createDirectories(place.resolve("77/1/0")).resolve("5")));
            others.add(Files.createFile(place.resolve("77.tier")));
            temporary.add(Files.createFile(place.resolve("123456")));
        }

        cluster.restart(1);

        assertThat(others).allMatch(Files::exists);
        assertThat(temporary).noneMatch(Files::exists);
    }

    @BeforeEach
    void startKilled() {
        cluster.startKilled();
    }

    private static List<Path> objects(long topicId) {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.toString().contains("/" + topicId + "/") && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) { // a file has gone meanwhile
            return objects(topicId);
        }
    }

    private static double sum(String metric) {
        return IntStream.rangeClosed(1, 3)
                .mapToDouble(node -> cluster.metric(node, metric))
                .sum();
    }

    @Test
    void shouldGiveAnEmptyNodeTheListAndContinueAfterTheLeaderDies() {
        fill("orders", 400);
        int leader = cluster.leaderOf(client, "orders", 0);
        cluster.wipe(leader);
        write(client, "orders", 0, 400, 600);
        cluster.start(leader);
        cluster.awaitCaughtUp(client, leader, "orders", List.of(600L), PATIENCE);
        awaitOffloaded("orders", 0, 520);

        assertThat(numbers(
                        client,
                        ReaderSettings.builder("orders")
                                .from(Position.earliest())
                                .mode(ReadMode.any())
                                .node(cluster.address(leader))))
                .isEqualTo(range(0, 600));
        cluster.kill(1, 2, 3);
        cluster.startKilled();
        assertThat(numbers("orders")).isEqualTo(range(0, 600));
        await(
                "the segments to go",
                PATIENCE,
                () -> cluster.replicas(client, leader, "orders").get(0).bytesOnDisk() < 300_000);
    }

    @Test
    void shouldKeepWritingAndSayWhyWhileTheFolderIsNotMounted() throws IOException {
        fill("outage", 200);
        Path away = Files.move(store, folder.resolve("away"));
        Files.createDirectory(store);
        try {
            write(client, "outage", 0, 200, 500);
            await(
                    "the report",
                    PATIENCE,
                    () -> sum("holdfast_tier_failing_partitions") > 0
                            && tierOf("outage").problem().contains(".tier is missing"));

            assertThat(run(1, "tier status")).contains("outage", "an upload has failed");
            assertThat(run(1, "doctor")).contains("the store of the tier fails");
            assertThat(tierOf("outage").localStartOffset()).isLessThanOrEqualTo(200);
            assertThat(numbers(client, ReaderSettings.builder("outage").from(Position.offset(200))))
                    .isEqualTo(range(200, 500));
            assertThat(store).isEmptyDirectory();
        } finally {
            Files.delete(store);
            Files.move(away, store);
        }

        awaitOffloaded("outage", 0, 420);
        assertThat(numbers("outage")).isEqualTo(range(0, 500));
        assertThat(tierOf("outage").damagedObjects()).isEmpty();
        long id = client.topics().get("outage").id();
        await(
                "no garbage",
                PATIENCE,
                () -> tierOf("outage").garbageObjects() == 0
                        && objects(id).size() == tierOf("outage").objects());
    }

    /** More cold partitions than a subscriber or a node reads at once. */
    @Test
    void shouldDeliverLocalRecordsBesideThoseOfAFailingStore() throws IOException {
        int cold = 20;
        create("mixed", cold + 1);
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .compression(Compression.NONE)
                .deliveryTimeout(PATIENCE)
                .build())) {
            for (int from = 0; from < 80 * cold; from += 10 * cold) {
                IntStream.range(from, from + 10 * cold)
                        .mapToObj(number -> producer.send(record("mixed", number % cold, number)))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        }
        IntStream.range(0, cold).forEach(partition -> awaitOffloaded("mixed", partition, 1));
        Path away = Files.move(store, folder.resolve("unmounted"));
        try (KafkaConsumer<String, String> kafka = consumer(Map.of("auto.offset.reset", "earliest"));
                Subscription subscriber = client.subjects()
                        .subscribe(SubscriptionSettings.builder("mixed")
                                .from(Position.earliest())
                                .build())) {
            try {
                kafka.assign(IntStream.rangeClosed(0, cold)
                        .mapToObj(p -> new org.apache.kafka.common.TopicPartition("mixed", p))
                        .toList());
                for (int number = 0; number < 20; number++) { // each needs a round through the cold partitions
                    write(client, "mixed", cold, number, number + 1);
                    assertThat(poll(kafka, 1)).hasSize(1);
                    assertThat(subscriber.poll(PATIENCE)).isNotNull();
                }
            } finally {
                Files.move(away, store);
            }

            assertThat(poll(kafka, 80 * cold)).hasSize(80 * cold);
            IntStream.range(0, 80 * cold)
                    .forEach(number -> assertThat(subscriber.poll(PATIENCE)).isNotNull());
        }
    }

    @Test
    void shouldNameMissingAndDamagedObjectsAndReplaceNoReplica() throws IOException {
        fill("damaged", 300);
        List<Path> objects = objects(client.topics().get("damaged").id());
        Path missing = objects.get(0);
        byte[] intact = Files.readAllBytes(missing);
        Files.delete(missing);

        assertThatThrownBy(() -> numbers("damaged"))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DATA_DAMAGED))
                .hasMessageContaining(missing + " is missing");
        assertThat(run(1, "scrub")).contains(missing.toString());
        assertThat(run(1, "doctor")).contains(missing.toString());
        assertThat(sum("holdfast_tier_damaged_objects")).isPositive();
        IntStream.rangeClosed(1, 3)
                .forEach(node -> assertThat(
                                cluster.replicas(client, node, "damaged").get(0).damage())
                        .isEmpty());

        byte[] wrong = intact.clone();
        wrong[2000] ^= 1;
        Files.write(missing, wrong);
        run(0, "scrub");
        assertThat(run(1, "scrub --tier")).contains(missing + " does not match its checksum");

        Files.write(missing, intact);
        await("the end of the reports", PATIENCE, () -> sum("holdfast_tier_damaged_objects") == 0);
        await("the records", PATIENCE, () -> numbers("damaged").equals(range(0, 300)));
    }

    @Test
    void shouldStillDeleteObjectsWhenAllNodesAreReplacedOneByOne() {
        fill("renewed", 200);
        long id = client.topics().get("renewed").id();
        for (int node = 1; node <= 3; node++) {
            cluster.wipe(node);
            cluster.start(node);
            cluster.awaitCaughtUp(client, node, "renewed", List.of(200L), PATIENCE);
            cluster.awaitReady(node);
            Path home = cluster.dataDirectory(node).resolve("node-home");
            await(
                    "another node to confirm the new one",
                    PATIENCE,
                    () -> home.toFile().length() > 2);
        }

        client.topics().trim(TopicPartition.of("renewed", 0), 200);

        await("the deletion", PATIENCE, () -> objects(id).isEmpty());
        assertThat(client.tier().status().awaitsAdoption()).isFalse();
    }

    /** The last part is pulsar#15914. */
    @Test
    void shouldDeleteTheObjectsOfDeletedRecordsAndTopics() {
        create("limited", 1);
        long id = client.topics().get("limited").id();
        for (int from = 0; from < 400; from += 100) {
            write(client, "limited", 0, from, from + 100);
            awaitOffloaded("limited", 0, from + 20);
        }

        client.topics().update("limited", config -> config.retainBytes(150_000));

        TopicPartition partition = TopicPartition.of("limited", 0);
        await("retention", PATIENCE, () -> client.topics().offset(partition, Position.earliest()) > 0);
        int first = (int) client.topics().offset(partition, Position.earliest());
        assertThat(first).as("it keeps at least its limit").isLessThanOrEqualTo(260);
        assertThat(numbers("limited")).isEqualTo(range(first, 400));
        await(
                "the sweep",
                PATIENCE,
                () -> tierOf("limited").garbageObjects() == 0
                        && objects(id).size() == tierOf("limited").objects());

        client.topics().delete("limited");
        assertThat(client.tier().status().deletedTopics()).isOne();
        await("the sweep of the topic", PATIENCE, () -> client.tier().status().deletedTopics() == 0);
        assertThat(objects(id)).isEmpty();
    }
}
