package io.holdfast.chaos;

import io.holdfast.client.Compaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Nodes that die while topics are compacted, and return when the records that they lack are gone. */
class CompactionOverKillsIT extends CrashingCluster {
    private static final Duration PATIENCE = TestCluster.PATIENCE;
    private static final int ROUND = 800;

    @BeforeAll
    static void start() throws Exception {
        share(CompactedRecords.SMALL_SEGMENTS);
    }

    private static long bytesOnDisk(int node, String topic) {
        long id = client.topics().get(topic).id();
        Path folder = cluster.dataDirectory(node).resolve("partitions/" + id + "-0");
        try (var files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".batches"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return Long.MAX_VALUE; // files come and go
        }
    }

    @Test
    void shouldKeepTheLastOfEachKeyOnAllReplicasOverKillsAndAWipe() throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        CompactedRecords records = new CompactedRecords(cluster, client, "last", Compaction.builder());

        records.produce(ROUND, random, true);
        cluster.kill(cluster.leaderOf(client, "last", 0));
        records.produce(ROUND, random, true);
        cluster.startKilled();
        records.awaitEverywhere(true);
        cluster.wipe(3);
        cluster.start(3);
        records.produce(ROUND, random, true);

        records.awaitEverywhere(true);
        for (int node = 1; node <= 3; node++) {
            int one = node;
            TestCluster.await(
                    "the space of what has gone on node " + node,
                    PATIENCE,
                    () -> bytesOnDisk(one, "last") < 3 * ROUND * 300 / 8);
        }
        // What is on disk is what a node begins with.
        cluster.kill(1, 2, 3);
        cluster.startKilled();
        records.awaitEverywhere(true);
    }

    /** Its peers have rewritten the segments that it lacks, without the payloads of some Raft entries. */
    @Test
    void shouldCatchUpWithWhatWasCompactedWhileItWasAway() throws Exception {
        CompactedRecords records = new CompactedRecords(cluster, client, "away", Compaction.builder());
        Random random = new Random(7);
        records.produce(300, random, false);
        cluster.kill(2);
        records.produce(ROUND, random, false);
        TestCluster.await(
                "compaction without it", PATIENCE, () -> records.read(1).equals(records.expected(true)));
        TestCluster.await(
                "no bytes of what has gone",
                PATIENCE,
                () -> bytesOnDisk(1, "away") < 100_000 && bytesOnDisk(3, "away") < 100_000);

        cluster.start(2);

        records.awaitEverywhere(true);
        records.produce(100, random, false);
        records.awaitEverywhere(true);
    }
}
