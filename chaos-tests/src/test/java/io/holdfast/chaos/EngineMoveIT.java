package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Engine;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordExplanation;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves the partitions of a running cluster to the shared engine and back. */
@Tag("loss")
class EngineMoveIT extends CrashingCluster {
    private static final String TOPIC = "busy";
    private static final int PARTITIONS = 10;
    private static final List<Integer> NODES = List.of(1, 2, 3);

    @BeforeAll
    static void start() throws Exception {
        share(Stream.concat(Stream.of("partitions.engine: ratis"), TestCluster.SMALL_LOGS.stream())
                .toList());
    }

    @Test
    void shouldLoseAndDoubleNothingInBothDirectionsWhenAllNodesAreKilled() throws Exception {
        client.topics().create(TOPIC, PARTITIONS, 3);
        client.topics().create("never-written", 1, 1);
        client.topics().create("jobs", 1, 3);
        client.queueGroups()
                .create("jobs", "workers", QueueGroupConfig.builder().build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("jobs", null, new byte[1])).join();
        }
        QueueLeases leases = client.queueLeases("jobs", "workers", "worker");
        await(
                "the job is leased",
                PATIENCE,
                () -> !leases.poll(1, Duration.ofSeconds(1), Duration.ofHours(1))
                        .isEmpty());
        try (KeyedLoad load = new KeyedLoad(client, TOPIC, 4 * PARTITIONS, 200, 200)) {
            load.awaitProgress(200, PATIENCE);

            client.cluster().forceEngine(Engine.SHARED);
            awaitFilesOf(Engine.SHARED);
            load.awaitProgress(200, PATIENCE);
            client.cluster().forceEngine(Engine.RATIS);
            await("a partition has moved back", PATIENCE, () -> ratisGroups(1) > 1);
            cluster.kill(1, 2, 3);
            cluster.startKilled();
            awaitFilesOf(Engine.RATIS);
            load.awaitProgress(200, PATIENCE);
            load.finish();

            assertThat(load.failures()).isEmpty();
            assertThat(LogChecker.check(cluster, client, load, TOPIC, PARTITIONS))
                    .isEmpty();
        }
        RecordExplanation explained = client.queueGroups().explain(TopicPartition.of("jobs", 0), 0, "workers");
        assertThat(explained.phase()).isEqualTo(RecordPhase.LEASED);
        assertThat(explained.deliveryCount()).isEqualTo(1);
    }

    /** Waits until the nodes have no files of the other engine. */
    private static void awaitFilesOf(Engine engine) {
        for (int node : NODES) {
            await(
                    "node " + node + " has only files of " + engine,
                    PATIENCE,
                    // Ratis keeps the metadata group.
                    () -> engine == Engine.SHARED
                            ? ratisGroups(node) == 1
                            : files(node, "journal").isEmpty());
        }
    }

    private static long ratisGroups(int node) {
        return files(node, "raft").stream()
                .filter(name -> name.matches("[-0-9a-f]{36}"))
                .count();
    }

    private static List<String> files(int node, String folder) {
        String[] names = cluster.dataDirectory(node).resolve(folder).toFile().list();
        return names == null ? List.of() : List.of(names);
    }
}
