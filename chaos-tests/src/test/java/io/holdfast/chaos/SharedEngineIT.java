package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ScrubStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with the shared engine. The other tests use it only with {@code HOLDFAST_PARTITIONS_ENGINE=shared}. */
@Tag("loss")
class SharedEngineIT extends CrashingCluster {
    private static final String TOPIC = "busy";
    private static final int PARTITIONS = 24;

    @BeforeAll
    static void start() throws Exception {
        share(Stream.concat(
                        Stream.of("partitions.engine: shared", "partitions.loops: 2"), TestCluster.SMALL_LOGS.stream())
                .toList());
    }

    @Test
    void shouldLoseAndDoubleNothingWhenOneNodeAndThenAllAreKilled() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        try (KeyedLoad load = new KeyedLoad(client, TOPIC, 4 * PARTITIONS, 500, 200)) {
            load.awaitProgress(500, PATIENCE);
            cluster.kill(cluster.leaderOf(client, TOPIC, 0));
            load.awaitProgress(500, PATIENCE);
            cluster.kill(1, 2, 3);
            cluster.startKilled();
            load.awaitProgress(500, PATIENCE);
            load.finish();

            assertThat(load.failures()).isEmpty();
            assertThat(LogChecker.check(cluster, client, load, TOPIC, PARTITIONS))
                    .isEmpty();
        }
        assertThat(cluster.dataDirectory(1).resolve("journal")).isDirectoryContaining("glob:**.journal");
        assertThat(cluster.dataDirectory(1).resolve("journal/2")).isDirectoryContaining("glob:**.journal");
    }

    @Test
    void shouldReplaceAFileOfTheJournalThatTheScrubFindsDamaged() throws Exception {
        client.topics().create("scrubbed", 1, 3);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("scrubbed", null, new byte[100])).join();
        }
        cluster.awaitCaughtUp(client, 2, "scrubbed", 0, 1, PATIENCE);
        String address = cluster.address(2);

        // The journal can drop the file by itself before the scrub reads it.
        TestCluster.await("a scrub to find damage", PATIENCE, () -> {
            ScrubStatus last = client.cluster().scrubStatus(address);
            if (!last.running() && last.damaged().isEmpty()) {
                damageNewestFile(cluster.dataDirectory(2).resolve("journal"));
                client.cluster().startScrub(address);
            }
            return !last.running() && !last.damaged().isEmpty();
        });

        assertThat(client.cluster().scrubStatus(address).damaged()).allSatisfy(damage -> {
            assertThat(damage.reason()).contains("journal");
            assertThat(damage.repaired()).isTrue();
        });
        cluster.kill(2);
        cluster.startKilled();
        cluster.awaitCaughtUp(client, 2, "scrubbed", 0, 1, PATIENCE);
    }

    private static void damageNewestFile(Path journal) {
        try (Stream<Path> files = Files.walk(journal)) {
            Path newest = files.filter(file -> file.toString().endsWith(".journal"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            Files.write(newest, new byte[4], StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
