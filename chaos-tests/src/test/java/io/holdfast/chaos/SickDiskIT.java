package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.storage.log.DiskCalls;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A flush of one node seems never to return. The scenarios hung-disk and slow-disk make the disks themselves wait. */
class SickDiskIT {
    /** At least one for each node that runs. */
    private static final int PARTITIONS = 4;

    @Test
    void shouldGiveUpAllLeadershipsAndGetThemBackBesideADeadNode() throws Exception {
        hangTheMetadataLeader(4);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldDoSoInClustersOfOtherSizes(int nodes) throws Exception {
        hangTheMetadataLeader(nodes);
    }

    /** With more than three nodes, one is dead, and has no replica of the topic. */
    private static void hangTheMetadataLeader(int nodes) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(nodes == 4 ? 3 : nodes, List.of());
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            if (nodes == 4) {
                cluster.add(); // a fourth founder would vote on the metadata
            }
            int dead = nodes == 3 ? 0 : killSpare(cluster, client);
            client.topics().create("orders", PARTITIONS, 3);
            write(producer, "orders");
            int sick = cluster.metadataLeader(client);
            String healthy = cluster.address(IntStream.rangeClosed(1, nodes)
                    .filter(node -> node != sick && node != dead)
                    .findFirst()
                    .orElseThrow());

            DiskCalls.Call flush = DiskCalls.begin(cluster.dataDirectory(sick).resolve("state"));
            try {
                await("a sick node", PATIENCE, () -> cluster.metric(sick, "holdfast_disk_sick") == 1);
                await("another metadata leader", PATIENCE, () -> cluster.metadataLeader(client) != sick);
                write(producer, "orders");
                client.topics().create("later", PARTITIONS, 3);
                write(producer, "later");

                assertThat(cluster.metric(sick, "holdfast_partitions_leading")).isZero();
                assertThat(cluster.metric(sick, "holdfast_ready")).isZero();
                await(
                        "a healthy node to know",
                        PATIENCE,
                        () -> client.cluster().health(healthy).diskTroubles().containsKey(sick));
                assertThat(CommandLineRun.run(1, "doctor", "--address=" + healthy))
                        .contains("PROBLEM  node " + sick + ": the disk of " + cluster.dataDirectory(sick) + " hangs");
            } finally {
                flush.end();
            }

            cluster.awaitReady(sick);
            await("leaderships to return", PATIENCE, () -> {
                write(producer, "orders");
                return cluster.metric(sick, "holdfast_partitions_leading") > 0;
            });
            cluster.passed();
        }
    }

    /** A node without a vote on the metadata, if there is one. */
    private static int killSpare(EmbeddedCluster cluster, HoldfastClient client) {
        int voters = cluster.addresses().size() == 4 ? 3 : 5;
        await(
                "the voters",
                PATIENCE,
                () -> nodes(client).filter(NodeDescription::votesOnMetadata).count() == voters);
        int leader = cluster.metadataLeader(client);
        int dead = nodes(client)
                .filter(node -> node.id() != leader)
                .min(Comparator.comparing(NodeDescription::votesOnMetadata))
                .orElseThrow()
                .id();
        cluster.kill(dead);
        await(
                "the metadata leader to miss the node",
                PATIENCE,
                () -> client.cluster().describe(cluster.address(leader)).nodes().stream()
                        .anyMatch(node -> node.id() == dead && !node.reachable()));
        return dead;
    }

    private static Stream<NodeDescription> nodes(HoldfastClient client) {
        return client.cluster().describe().nodes().stream();
    }

    private static void write(Producer producer, String topic) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(ProducerRecord.of(topic, partition, null, new byte[1]))
                    .join();
        }
    }
}
