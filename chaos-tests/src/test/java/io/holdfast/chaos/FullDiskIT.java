package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeState;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.ReadRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A setting makes nodes nearly full. The scenarios full-disk and growing-topic fill real disks. */
@Tag("both-engines")
class FullDiskIT {
    private static final String FULL = "storage.disk-free-min=1000TiB";
    private static final int PARTITIONS = 3;

    @Test
    void shouldGoOnWithoutOneFullNodeAndRefuseRecordsWithTwo() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of());
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            client.topics().create("busy", PARTITIONS, 3);
            client.topics().create("idle", 1, 3);
            writeToAll(producer);
            producer.send(record("idle", 0)).join();
            cluster.awaitCaughtUp(client, 3, "busy", List.of(1L, 1L, 1L), PATIENCE);
            cluster.awaitCaughtUp(client, 3, "idle", List.of(1L), PATIENCE);

            cluster.restartWith(3, FULL);
            writeToAll(producer);
            client.topics().trim(TopicPartition.of("idle", 0), 1);

            awaitAll(cluster, client, 3, "idle", replica -> replica.logStartOffset() == 1);
            assertThat(cluster.replicas(client, 3, "busy").values())
                    .hasSize(PARTITIONS)
                    .allMatch(replica -> replica.highWatermark() <= 1 && replica.role() != ReplicaRole.LEADER);
            assertThat(readAt(cluster, 3, 1)).isOne();

            cluster.restartWith(2, FULL);

            await("a refusal", PATIENCE, () -> isRefused(cluster, client));
            assertThat(client.topics().trim(TopicPartition.of("busy", 1), 2)).isEqualTo(2);

            cluster.restart(2);
            cluster.restart(3);
            writeToAll(producer);

            awaitAll(cluster, client, 3, "busy", replica -> replica.highWatermark() >= 3);
            cluster.passed();
        }
    }

    @Test
    void shouldMoveLessThanAnObjectToTheTierAndFreeItsSpace(@TempDir Path store) throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(1, List.of("storage.compaction-lag=1s"));
                HoldfastClient client = cluster.connect()) {
            await(
                    "the feature level",
                    PATIENCE,
                    () -> client.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
            client.tier().set(store.toString(), "");
            client.topics()
                    .create(
                            "slow",
                            TopicConfig.builder()
                                    .partitions(1)
                                    .replicas(1)
                                    .retainLocalBytes(0L)
                                    .build());
            TierCluster.write(client, "slow", 0, 0, 400);

            cluster.restartWith(1, FULL);

            await(
                    "the space",
                    PATIENCE,
                    () -> cluster.replicas(client, 1, "slow").get(0).bytesOnDisk() < 100_000);
            assertThat(TierCluster.numbers(
                            client, ReaderSettings.builder("slow").from(Position.earliest())))
                    .isEqualTo(TierCluster.range(0, 400));
            cluster.passed();
        }
    }

    @Test
    void shouldAvoidAFullNodeAndSayThatADrainWaitsForRoom() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(2, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create("before", 2, 1);
            cluster.restartWith(2, FULL);
            await(
                    "a plan that knows the disk",
                    PATIENCE,
                    () -> !client.cluster()
                            .planNodeState(1, NodeState.DRAINING)
                            .waitingForRoom()
                            .isEmpty());
            client.cluster().describe(cluster.address(1)); // it asks node 2 for its reports
            client.topics().create("after", 2, 1);

            assertThat(client.topics().partitions("after"))
                    .allMatch(route -> route.replicaNodes().equals(List.of(1)));
            client.cluster().setNodeState(1, NodeState.DRAINING);
            await(
                    "the health to name the partitions",
                    PATIENCE,
                    () -> client.cluster().health().waitingForRoom().stream()
                                    .filter(one -> one.topic().equals("after"))
                                    .count()
                            == 2);
            cluster.passed();
        }
    }

    /** The number of records that a linearizable read at this node finds. */
    private static int readAt(EmbeddedCluster cluster, int node, long offset) {
        ReadRequest.Builder request = ReadRequest.newBuilder();
        request.getPartitionBuilder().setTopic("busy");
        request.getStartBuilder().setOffset(offset);
        return LogServiceGrpc.newBlockingStub(cluster.channel(node))
                .withDeadlineAfter(PATIENCE)
                .read(request.build())
                .getRecordsCount();
    }

    private static void writeToAll(Producer producer) {
        IntStream.range(0, PARTITIONS)
                .forEach(p -> producer.send(record("busy", p)).join());
    }

    private static ProducerRecord record(String topic, int partition) {
        return ProducerRecord.of(topic, partition, null, new byte[100]);
    }

    /** The client repeats such a batch until its time is over, so only the nodes know the reason. */
    private static boolean isRefused(EmbeddedCluster cluster, HoldfastClient client) {
        ProducerSettings impatient = ProducerSettings.builder()
                .deliveryTimeout(Duration.ofSeconds(1))
                .build();
        try (Producer producer = client.newProducer(impatient)) {
            return producer.send(record("busy", 0))
                            .handle((position, failure) -> failure != null)
                            .join()
                    && cluster.metric(1, "holdfast_refusals_disk_full_total") > 0;
        }
    }

    private static void awaitAll(
            EmbeddedCluster cluster,
            HoldfastClient client,
            int node,
            String topic,
            Predicate<ReplicaDescription> test) {
        int partitions = client.topics().partitions(topic).size();
        await(
                "the replicas of " + topic + " on node " + node,
                PATIENCE,
                () -> cluster.replicas(client, node, topic).values().stream()
                                .filter(test)
                                .count()
                        == partitions);
    }
}
