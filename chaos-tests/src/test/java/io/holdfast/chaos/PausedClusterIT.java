package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ReplicaDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All processes pause, as on a machine that is suspended or swaps. */
class PausedClusterIT {
    private static final String TOPIC = "paused";
    private static final int PARTITIONS = 6;
    /** Longer than the election timeout, and than the pause after which Ratis would end all leaderships. */
    private static final long PAUSE_MS = 11_000;

    @Test
    void shouldKeepItsLeaders() throws Exception {
        try (TestCluster cluster = TestCluster.start(3, List.of("partitions:", "  hibernate-after: 0s"));
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            client.topics().create(TOPIC, PARTITIONS, 3);
            List<Long> before = termsAfterWrites(cluster, client, producer);

            for (int node = 1; node <= 3; node++) {
                cluster.freeze(node);
            }
            Thread.sleep(PAUSE_MS);
            for (int node = 1; node <= 3; node++) {
                cluster.goOn(node);
            }

            assertThat(termsAfterWrites(cluster, client, producer)).isEqualTo(before);
            cluster.passed();
        }
    }

    private static List<Long> termsAfterWrites(TestCluster cluster, HoldfastClient client, Producer producer) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(ProducerRecord.of(TOPIC, partition, null, new byte[1]))
                    .join();
        }
        cluster.awaitCaughtUp(
                client, 1, TOPIC, client.topics().offsets(TOPIC, Position.latest()), TestCluster.PATIENCE);
        return cluster.replicas(client, 1, TOPIC).values().stream()
                .map(ReplicaDescription::term)
                .toList();
    }
}
