package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.copies.LostMajority;
import io.holdfast.cli.Main;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups, mirrors and recovered copies of a cluster with a tier. */
class TierCopiesIT extends TierCluster {
    @TempDir
    static Path folder;

    private static Path store;

    @BeforeAll
    static void start() throws IOException {
        shareForKafka(1, SETTINGS);
        store = Files.createDirectory(folder.resolve("store"));
        awaitLevel(client);
        client.tier().set(store.toString(), "");
    }

    private static void awaitLevel(HoldfastClient of) {
        await("the feature level", PATIENCE, () -> of.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
    }

    private static int execute(EmbeddedCluster on, String line) {
        return Main.execute((line + " -a " + on.address(1)).split(" "));
    }

    private static List<Integer> all(HoldfastClient from, String topic) {
        return numbers(from, ReaderSettings.builder(topic).from(Position.earliest()));
    }

    /** Its queue group is older than its local limit, and needs the records from offset 300 on. */
    private static void fillWithAGroup(String topic) {
        client.topics().create(topic, 1, 1);
        client.queueGroups()
                .create(
                        topic,
                        "workers",
                        QueueGroupConfig.builder().start(Position.earliest()).build());
        write(client, topic, 0, 0, 500);
        client.queueGroups().seek(topic, "workers", List.of(), Position.offset(300));
        client.topics().update(topic, config -> config.retainLocalBytes(20_000L));
        awaitOffloaded(topic, 0, 250);
    }

    private static void assertComplete(EmbeddedCluster copy, HoldfastClient ofCopy, String topic) {
        awaitOffloaded(copy, ofCopy, topic, 0, 200);
        assertThat(all(ofCopy, topic)).isEqualTo(range(0, 500));
        assertThat(ofCopy.queueLeases(topic, "workers", "one")
                        .poll(1, PATIENCE, PATIENCE)
                        .get(0)
                        .record()
                        .offset())
                .isEqualTo(300);
    }

    @Test
    void shouldRestoreABackupWithoutTheObjectsOfItsCluster(@TempDir Path own) throws IOException {
        fillWithAGroup("saved");
        run(0, "backup create " + own.resolve("backup"));
        String restore = "backup restore " + own.resolve("backup") + " --topic saved";

        try (EmbeddedCluster copy = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofCopy = copy.connect()) {
            awaitLevel(ofCopy);
            assertThat(execute(copy, restore)).as("without a tier").isNotZero();
            assertThat(ofCopy.topics().list()).isEmpty();
            ofCopy.tier().set(Files.createDirectory(own.resolve("store")).toString(), "");

            assertThat(execute(copy, restore)).isZero();

            assertComplete(copy, ofCopy, "saved");
            copy.passed();
        }
    }

    @Test
    void shouldKeepATierAndABackupOutOfDataDirectories(@TempDir Path own) throws IOException {
        try (EmbeddedCluster site = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofSite = site.connect()) {
            Path data = site.dataDirectory(1);
            Path inside = Files.createDirectories(data.resolve("uploads/inside"));
            Path link = Files.createSymbolicLink(own.resolve("link"), inside);

            for (Path place : List.of(data, inside, link, data.resolve(".."), cluster.dataDirectory(1))) {
                assertThatThrownBy(() -> ofSite.tier().set(place.toString(), ""))
                        .hasMessageContaining("overlaps the data directory");
            }
            assertThat(execute(site, "backup create " + link.resolve("backup"))).isNotZero();

            assertThat(inside).isEmptyDirectory();
            site.passed();
        }
    }

    @Test
    void shouldOffloadInAMirrorOnlyWhatItsSourceHasOffloaded() throws Exception {
        fillWithAGroup("mirrored");
        String source = " mirrored --from " + cluster.address(1);

        try (EmbeddedCluster copy = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofCopy = copy.connect()) {
            awaitLevel(ofCopy);
            ofCopy.tier().set(store.toString(), ""); // clusters can share a place
            try (AutoCloseable mirror = inBackground(copy, "mirror run" + source)) {
                copy.awaitCaughtUp(ofCopy, 1, "mirrored", List.of(500L), PATIENCE);
                awaitOffloaded(copy, ofCopy, "mirrored", 0, 180);
                await(
                        "the holder",
                        PATIENCE,
                        () -> !copy.replicas(ofCopy, 1, "mirrored")
                                .get(0)
                                .heldBy()
                                .isEmpty());
                assertThat(copy.replicas(ofCopy, 1, "mirrored").get(0).tier().localStartOffset())
                        .isLessThanOrEqualTo(tierOf("mirrored").localStartOffset());
            }
            assertThatThrownBy(() -> ofCopy.mirrors()
                            .discard(ofCopy.mirrors().describe("mirrored").status(), 0, 100, 500))
                    .hasMessageContaining("already in the tier");
            assertThatThrownBy(() -> ofCopy.queueGroups()
                            .create(
                                    "mirrored",
                                    "own",
                                    QueueGroupConfig.builder().build()))
                    .hasMessageContaining("latest record");

            assertThat(execute(copy, "mirror promote --quiet-time 1ms" + source))
                    .isZero();

            assertComplete(copy, ofCopy, "mirrored");
            assertThat(execute(copy, "mirror verify" + source)).isZero();
            copy.passed();
        }
    }

    @Test
    void shouldGiveAMirrorOfKafkaTheLocalLimitsOfItsSource() throws Exception {
        fill("moved", 300);

        try (EmbeddedCluster copy = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofCopy = copy.connect()) {
            awaitLevel(ofCopy);
            ofCopy.tier().set(store.toString(), "");
            try (AutoCloseable mirror =
                    inBackground(copy, "mirror run moved --from-kafka " + cluster.kafkaAddresses())) {
                copy.awaitCaughtUp(ofCopy, 1, "moved", List.of(300L), PATIENCE);
                write(client, "moved", 0, 300, 400);
                copy.awaitCaughtUp(ofCopy, 1, "moved", List.of(400L), PATIENCE);
                awaitOffloaded(copy, ofCopy, "moved", 0, 100);
            }
            assertThat(all(ofCopy, "moved")).isEqualTo(range(0, 400));
            copy.passed();
        }
    }

    private static AutoCloseable inBackground(EmbeddedCluster on, String line) {
        Thread thread = new Thread(() -> execute(on, line));
        thread.start();
        return () -> await("the end of " + line, PATIENCE, () -> {
            thread.interrupt();
            return !thread.isAlive();
        });
    }

    @Test
    void shouldDeleteNoObjectFromBeforeARecoveryUntilItIsAdopted(@TempDir Path own) throws Exception {
        try (EmbeddedCluster site = EmbeddedCluster.startWith(3, SETTINGS);
                HoldfastClient ofSite = site.connect()) {
            awaitLevel(ofSite);
            ofSite.tier().set(own.toString(), "");
            ofSite.topics()
                    .create(
                            "orders",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .retainLocalBytes(20_000L)
                                    .build());
            write(ofSite, "orders", 0, 0, 300);
            awaitOffloaded(site, ofSite, "orders", 0, 250);
            LostMajority.awaitEqualReplicas(site, ofSite);
            List.of(1, 2, 3).parallelStream().forEach(site::stop);
            List<Path> original = objects(own);
            LostMajority.recoverMetadata(site, 1);
            LostMajority.recoverPartitions(site, ofSite, 1);
            assertThat(all(ofSite, "orders")).isEqualTo(range(0, 300));
            write(ofSite, "orders", 0, 300, 500);
            await("objects of its own", PATIENCE, () -> objects(own).size() > original.size());
            assertThat(all(ofSite, "orders")).isEqualTo(range(0, 500));

            TopicPartition partition = TopicPartition.of("orders", 0);
            ofSite.topics().trim(partition, ofSite.topics().offset(partition, Position.latest()));

            await(
                    "the deletion of its own objects",
                    PATIENCE,
                    () -> objects(own).equals(original));
            assertThat(ofSite.tier().status().awaitsAdoption()).isTrue();
            assertThat(execute(site, "tier adopt")).isZero();
            await("the deletion of the others", PATIENCE, () -> objects(own).isEmpty());
            assertThat(ofSite.tier().status().awaitsAdoption()).isFalse();
            site.passed();
        }
    }

    @Test
    void shouldDeleteNoObjectInACloneUntilItIsAdopted(@TempDir Path own) throws Exception {
        try (EmbeddedCluster site = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofSite = site.connect()) {
            fill(site, ofSite, own);
            site.stop(1);
            List<Path> original = objects(own);
            Path data = Files.move(site.dataDirectory(1), site.dataDirectory(1).resolveSibling("clone"));

            site.restartWith(1, "node.data-dir=" + data);
            trimAll(ofSite);

            assertKeptUntilAdopted(site, ofSite, own, original);
        }
    }

    @Test
    void shouldDeleteNoObjectWhileACopyOfANodeUsesTheStore(@TempDir Path own) throws Exception {
        try (EmbeddedCluster site = EmbeddedCluster.startWith(1, SETTINGS);
                HoldfastClient ofSite = site.connect()) {
            fill(site, ofSite, own);
            site.stop(1);
            List<Path> original = objects(own);
            Path home = site.dataDirectory(1).resolve("node-home");
            byte[] copied = Files.readAllBytes(home);
            String before = tokens(own);
            site.start(1);
            await(
                    "the token of the original's next run",
                    PATIENCE,
                    () -> !tokens(own).equals(before));
            site.stop(1);

            Files.write(home, copied);
            site.start(1);
            trimAll(ofSite);

            assertKeptUntilAdopted(site, ofSite, own, original);
        }
    }

    private static void fill(EmbeddedCluster site, HoldfastClient ofSite, Path place) {
        ofSite.tier().set(place.toString(), "");
        ofSite.topics()
                .create(
                        "orders",
                        TopicConfig.builder().partitions(1).retainLocalBytes(0L).build());
        write(ofSite, "orders", 0, 0, 200);
        awaitOffloaded(site, ofSite, "orders", 0, 160);
        await("the token of the node", PATIENCE, () -> !tokens(place).isEmpty());
    }

    private static String tokens(Path place) {
        try (Stream<Path> files = Files.walk(place, 2)) {
            StringBuilder all = new StringBuilder();
            for (Path file : files.filter(one -> one.toString().matches(".*\\.nodes/1-\\w+"))
                    .toList()) {
                all.append(Files.readString(file));
            }
            return all.toString();
        } catch (IOException | UncheckedIOException e) { // a file has gone meanwhile
            return tokens(place);
        }
    }

    private static void trimAll(HoldfastClient of) {
        TopicPartition partition = TopicPartition.of("orders", 0);
        of.topics().trim(partition, of.topics().offset(partition, Position.latest()));
    }

    private static void assertKeptUntilAdopted(
            EmbeddedCluster site, HoldfastClient ofSite, Path place, List<Path> original) throws InterruptedException {
        await("the report", PATIENCE, () -> ofSite.tier().status().awaitsAdoption());
        Thread.sleep(7_000); // the wait after a start, and some rounds of the sweeper
        assertThat(objects(place)).containsAll(original);

        assertThat(execute(site, "tier adopt")).isZero();

        await(
                "the deletion",
                PATIENCE,
                () -> site.replicas(ofSite, 1, "orders").get(0).tier().garbageObjects() == 0);
        assertThat(objects(place)).doesNotContainAnyElementsOf(original);
        assertThat(ofSite.tier().status().awaitsAdoption()).isFalse();
        site.passed();
    }

    private static List<Path> objects(Path place) {
        try (Stream<Path> files = Files.walk(place)) {
            return files.filter(file -> file.getFileName().toString().matches("\\d{20}-[0-9a-f-]+"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
