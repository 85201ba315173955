package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.ReplicaRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restart takes as long as there is to replay, not as long as there is data, and all partitions are soon led again. */
@Tag("both-engines")
class RestartIT {
    private static final long LARGE_MIB = Long.getLong("holdfast.restart.mib", 10_240L);

    @Test
    @Tag("slow")
    @Timeout(1800)
    void shouldStartWithTenGigabytesAsFastAsWithTenMegabytes() throws Exception {
        double small = restartSeconds(10);
        double large = restartSeconds(LARGE_MIB);
        System.out.printf(
                Locale.ROOT,
                "restart after SIGKILL: %.2f s with 10 MiB, %.2f s with %d MiB%n",
                small,
                large,
                LARGE_MIB);
        assertThat(large).isLessThan(2 * small);
    }

    /** Election timeouts are long, and there are no writes, so the nodes must start the elections. */
    @Test
    void shouldElectLeadersWithoutWaitingForElectionTimeouts() throws Exception {
        int partitions = 6;
        List<String> patient = List.of("raft:", "  election-timeout-min: 10m", "  election-timeout-max: 20m");
        try (TestCluster cluster = TestCluster.start(3, patient);
                HoldfastClient client = cluster.connect()) {
            client.topics().create("busy", partitions, 3);
            try (Producer producer = client.newProducer()) {
                for (int partition = 0; partition < partitions; partition++) {
                    producer.send(ProducerRecord.of("busy", partition, null, new byte[1]))
                            .join();
                }
            }
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).kill();
            }

            cluster.startAll();

            TestCluster.await("a leader of each partition", TestCluster.PATIENCE, () -> {
                int leaders = 0;
                for (int node = 1; node <= 3; node++) {
                    leaders += (int) cluster.replicas(client, node, "busy").values().stream()
                            .filter(replica -> replica.role() == ReplicaRole.LEADER)
                            .count();
                }
                return leaders == partitions;
            });
            cluster.passed();
        }
    }

    /** Median of three. */
    private static double restartSeconds(long mib) throws Exception {
        try (TestCluster cluster = TestCluster.start(1, List.of());
                HoldfastClient client = cluster.connect()) {
            client.topics().create("retained", 1, 1);
            byte[] value = new byte[64 << 10];
            new Random(1).nextBytes(value);
            try (Producer producer = client.newProducer(ProducerSettings.builder()
                    .batchBytesMax(1 << 20)
                    .deliveryTimeout(Duration.ofMinutes(10))
                    .build())) {
                for (long sent = 0; sent < mib << 20; sent += value.length) {
                    producer.send(ProducerRecord.of("retained", 0, null, value));
                }
            }
            List<Double> seconds = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                cluster.node(1).kill();
                long started = System.nanoTime();
                cluster.restart(1);
                TestCluster.await(
                        "the leader to be back",
                        TestCluster.PATIENCE,
                        () -> client.topics().partitions("retained").get(0).leaderNode() == 1);
                seconds.add((System.nanoTime() - started) / 1e9);
            }
            seconds.sort(null);
            cluster.passed();
            return seconds.get(1);
        }
    }
}
