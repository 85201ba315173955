package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.storage.log.DiskCalls;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A flush of one node seems never to return. The scenarios hung-disk and slow-disk make the disks themselves wait. */
class SickDiskIT {
    @Test
    void shouldGiveUpAllLeadershipsAndGetThemBack() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, List.of());
                HoldfastClient client = cluster.connect();
                Producer producer = client.newProducer()) {
            client.topics().create("orders", 3, 3);
            write(producer, "orders");
            int sick = cluster.metadataLeader(client);
            String healthy = cluster.address(sick % 3 + 1);

            DiskCalls.Call flush = DiskCalls.begin(cluster.dataDirectory(sick).resolve("state"));
            try {
                await("a sick node", PATIENCE, () -> cluster.metric(sick, "holdfast_disk_sick") == 1);
                await("another metadata leader", PATIENCE, () -> cluster.metadataLeader(client) != sick);
                write(producer, "orders");
                client.topics().create("later", 3, 3);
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

    private static void write(Producer producer, String topic) {
        for (int partition = 0; partition < 3; partition++) {
            producer.send(ProducerRecord.of(topic, partition, null, new byte[1]))
                    .join();
        }
    }
}
