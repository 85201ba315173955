package io.holdfast.chaos;

import static io.holdfast.chaos.CommandLineRun.run;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The metadata are recovered from node 2, which has missed a topic and a split. Node 3 knows both. Node 1 is lost, and returns. */
class MetadataRecoveryIT {
    private static final String NEW_ID = "new cluster id: ";

    @Test
    void shouldContinueFromMetadataThatAreOlderThanThePartitions() throws Exception {
        try (TestCluster cluster = TestCluster.start(3, List.of());
                HoldfastClient client = cluster.connect();
                Producer running = client.newProducer()) {
            client.topics()
                    .create(
                            "kept",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .replicas(3)
                                    .partitioner(Partitioner.RANGES)
                                    .build());
            send(running, "kept");
            cluster.awaitCaughtUp(client, 2, "kept", 0, 10, PATIENCE);
            cluster.awaitCaughtUp(client, 3, "kept", 0, 10, PATIENCE);
            String publicId = client.cluster().describe().id();
            run(1, "node", "recover", cluster.dataDirectory(2).toString(), "--yes");
            cluster.node(2).kill();
            long lostId = changeWithoutNode2(cluster);
            cluster.processes().kill();
            assertReadableAlone(cluster);

            recover(
                    cluster.dataDirectory(2).toString(),
                    cluster.dataDirectory(3).toString());
            cluster.node(2).start();
            cluster.restart(3);

            await(
                    "the recovered topics",
                    PATIENCE,
                    () -> client.backups().topics().size() == 1);
            assertThat(client.cluster().describe().id()).isEqualTo(publicId);
            send(running, "kept");
            assertThat(client.topics().offsets("kept", Position.latest())).containsExactly(20L);
            assertThat(cluster.dataDirectory(3).resolve("unknown")).isDirectoryContaining("glob:**-" + lostId + "-0");
            assertThat(client.topics().create("next", 1, 1).id()).isGreaterThan(lostId);
            assertJoinsOnlyWithoutItsData(cluster, client);
            cluster.passed();
        }
    }

    /** Returns the id of the new topic. */
    private static long changeWithoutNode2(TestCluster cluster) {
        try (HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            await("a metadata leader", PATIENCE, () -> client.backups().topics().size() == 1);
            long id = client.topics().create("lost", 1, 3).id();
            send(producer, "lost");
            client.topics().update("kept", config -> config.partitions(2));
            await(
                    "the split",
                    PATIENCE,
                    () -> client.topics().partitions("kept").stream()
                            .anyMatch(partition -> partition.keys().split() != null));
            return id;
        }
    }

    /** Neither the topic nor its records need be in a checkpoint. */
    private static void assertReadableAlone(TestCluster cluster) throws IOException {
        cluster.node(3).start();
        try (HoldfastClient alone = HoldfastClient.connectToAnyReplica(
                ClientSettings.builder(cluster.address(3)).build())) {
            await(
                    "the survivor",
                    PATIENCE,
                    () -> alone.topics().offset(TopicPartition.of("kept", 0), Position.latest()) == 10);
        }
        assertThat(run(0, "consume", "kept", "--partition", "0", "--any-replica", "-a", cluster.address(3)))
                .hasLineCount(10);
        cluster.node(3).kill();
    }

    private static void recover(String chosen, String other) {
        String plan = run(0, "node", "recover", chosen);
        assertThat(plan).contains("last metadata entry", "topics: 1").doesNotContain(NEW_ID);
        assertThat(run(0, "node", "recover", chosen)).isEqualTo(plan);

        String id = run(0, "node", "recover", chosen, "--yes")
                .lines()
                .filter(line -> line.startsWith(NEW_ID))
                .findFirst()
                .orElseThrow()
                .substring(NEW_ID.length());
        assertThat(run(0, "node", "recover", chosen, "--yes")).contains(NEW_ID + id);

        run(1, "node", "recover", other, "--adopt", "x" + id, "--yes");
        run(0, "node", "recover", other, "--adopt", id, "--yes");
        run(0, "node", "recover", other, "--adopt", id, "--yes");
        run(1, "node", "recover", other, "--yes");
    }

    private static void assertJoinsOnlyWithoutItsData(TestCluster cluster, HoldfastClient client) throws IOException {
        cluster.node(1).start();
        await("the end of node 1", PATIENCE, () -> !cluster.node(1).isRunning());
        assertThat(cluster.node(1).logFile()).content().contains("the cluster was recovered without this node");

        cluster.wipe(1);
        cluster.restart(1);
        cluster.awaitCaughtUp(client, 1, "kept", 0, 20, PATIENCE);
        await(
                "three voters",
                PATIENCE,
                () -> client.cluster().describe().nodes().stream().allMatch(NodeDescription::votesOnMetadata));
    }

    private static void send(Producer producer, String topic) {
        for (int i = 0; i < 10; i++) {
            producer.send(ProducerRecord.of(topic, ("key" + i).getBytes(UTF_8), new byte[1]))
                    .join();
        }
    }
}
