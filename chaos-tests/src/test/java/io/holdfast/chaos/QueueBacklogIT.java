package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReplicaRole;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Records that expire while nobody uses their partition. */
class QueueBacklogIT {
    private static void publishExpiring(HoldfastClient client, int replicas, Duration ttl) {
        client.topics().create("t", 1, replicas);
        client.queueGroups()
                .create(
                        "t",
                        "g",
                        QueueGroupConfig.builder()
                                .ttl(ttl)
                                .deadLetterDropped(true)
                                .build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of("t", null, new byte[1]));
            producer.flush();
        }
    }

    /** Looks only at the dead-letter topic, because a question about the group would expire its records. */
    private static void awaitDeadLetter(HoldfastClient client) {
        await("the dead letter", PATIENCE, () -> {
            try {
                return client.topics().list().size() > 1
                        && !client.deadLetters("t", "g").list().isEmpty();
            } catch (HoldfastException notYet) {
                return false;
            }
        });
        assertThat(client.deadLetters("t", "g").list())
                .singleElement()
                .satisfies(letter -> assertThat(letter.header("reason")).isEqualTo("expired"));
    }

    @Test
    @OnlyOnRatis
    void shouldExpireInAHibernatedPartitionAfterARestart() throws Exception {
        try (EmbeddedCluster node = EmbeddedCluster.startWith(1, List.of("partitions.hibernate-after=1s"));
                HoldfastClient client = node.connect()) {
            publishExpiring(client, 1, Duration.ofHours(1));
            await(
                    "hibernation",
                    PATIENCE,
                    () -> node.replicas(client, 1, "t").values().stream()
                            .anyMatch(replica -> replica.role() == ReplicaRole.HIBERNATED));
            client.queueGroups().update("t", "g", config -> config.ttl(Duration.ofSeconds(20)));

            node.restart(1);

            awaitDeadLetter(client);
            node.passed();
        }
    }

    @Test
    void shouldExpireAtTheNextLeader() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of());
                HoldfastClient client = cluster.connect()) {
            publishExpiring(client, 3, Duration.ofSeconds(10));

            cluster.stop(cluster.leaderOf(client, "t", 0));

            awaitDeadLetter(client);
            cluster.passed();
        }
    }
}
