package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.NodeState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A partition gets another leader, while the connections to the former leader stay open. */
class KafkaLeaderChangeIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    /** An idle share consumer does not name its partitions in requests. Without an error, it looks for new leaders after five minutes. */
    @Test
    void shouldSendAnIdleShareConsumerToTheNewLeader() throws Exception {
        client.topics().create("jobs", 1, 1);
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("workers", "implicit");
                KafkaConsumer<String, String> ordinary = consumer(Map.of("auto.offset.reset", "earliest"))) {
            ordinary.assign(List.of(new TopicPartition("jobs", 0)));
            consumer.subscribe(List.of("jobs"));
            TestCluster.await(
                    "the group to exist",
                    TestCluster.PATIENCE,
                    () -> consumer.poll(POLL).isEmpty()
                            && !client.queueGroups().list("jobs").isEmpty());
            assertThat(ordinary.position(new TopicPartition("jobs", 0))).isZero();
            int former = cluster.leaderOf(client, "jobs", 0);

            client.cluster().setNodeState(former, NodeState.DRAINING);
            TestCluster.await(
                    "another leader",
                    TestCluster.PATIENCE,
                    () -> consumer.poll(POLL).isEmpty()
                            && cluster.leaderOf(client, "jobs", 0) != former
                            // Routes name the next leader early, while the former one could still deliver the record.
                            && cluster.replicas(client, former, "jobs").isEmpty());
            send("jobs", 1);

            TestCluster.await(
                    "the record",
                    TestCluster.PATIENCE,
                    () -> !consumer.poll(POLL).isEmpty());
            assertThat(poll(ordinary, 1)).isEqualTo(values(1));
        }
    }
}
