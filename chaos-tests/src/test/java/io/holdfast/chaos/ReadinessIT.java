package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node is ready when the cluster can count on it. */
class ReadinessIT {
    private static final String TOPIC = "stock";
    private static final int RECORDS = 60;

    @Test
    void shouldKeepAllRecordsIfDisksAreReplacedAsSoonAsNodesAreReady() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, 1, 3);
            client.topics().create("hibernated", 2, 3);
            client.topics().create("lost", 1, 1); // must not keep its node from getting ready
            produce(client);

            for (int node : List.of(3, 2, 1)) {
                replaceDisk(cluster, node);
                await("node " + node + " to be ready", PATIENCE, () -> isReady(cluster, node));
            }

            for (int node : List.of(1, 2, 3)) {
                cluster.awaitCaughtUp(client, node, TOPIC, List.of((long) RECORDS), PATIENCE);
            }
            await(
                    "only the single copy to be lost",
                    PATIENCE,
                    () -> client.cluster()
                            .health()
                            .impaired()
                            .keySet()
                            .toString()
                            .equals("[lost/0]"));
            assertThat(CommandLineRun.run(0, "topic", "describe", "lost", "-a", cluster.address(1)))
                    .contains("partition 0: majority");
            cluster.passed();
        }
    }

    @Test
    void shouldNeedAMajorityButNotAllNodes() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create(TOPIC, 1, 3);
            client.topics().create("single", 3, 1);
            produce(client);
            List.of(1, 2, 3).forEach(cluster::stop);

            cluster.start(1);
            assertThat(isReady(cluster, 1)).isFalse();
            assertThat(cluster.metric(1, "holdfast_metadata_available")).isZero();
            assertThat(CommandLineRun.run(1, "doctor", "-a", cluster.address(1)))
                    .contains(
                            "the metadata have no majority",
                            "node 2 is down",
                            "node 3 is down",
                            "holdfast node recover")
                    .doesNotContain("wait until", "node remove");

            cluster.start(2);
            await("two nodes to be ready", PATIENCE, () -> isReady(cluster, 1) && isReady(cluster, 2));
            await(
                    "the partitions of node 3 to be counted",
                    PATIENCE,
                    () -> cluster.metric(1, "holdfast_partitions_unavailable") == 1
                            && cluster.metric(1, "holdfast_partitions_under_replicated") == 1);
            cluster.passed();
        }
    }

    private static void replaceDisk(EmbeddedCluster cluster, int node) {
        cluster.stop(node);
        LocalCluster.deleteTree(cluster.dataDirectory(node));
        cluster.start(node);
    }

    static boolean isReady(EmbeddedCluster cluster, int node) {
        return HealthGrpc.newBlockingStub(cluster.channel(node))
                        .withWaitForReady()
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus()
                == ServingStatus.SERVING;
    }

    private static void produce(HoldfastClient client) {
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of(TOPIC, null, new byte[10])).join();
            }
        }
    }
}
