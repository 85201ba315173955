package io.holdfast.chaos;

import io.holdfast.client.NodeState;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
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
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("workers", "implicit")) {
            consumer.subscribe(List.of("jobs"));
            TestCluster.await(
                    "the group to exist",
                    TestCluster.PATIENCE,
                    () -> consumer.poll(POLL).isEmpty()
                            && !client.queueGroups().list("jobs").isEmpty());
            int former = cluster.leaderOf(client, "jobs", 0);

            client.cluster().setNodeState(former, NodeState.DRAINING);
            TestCluster.await(
                    "another leader",
                    TestCluster.PATIENCE,
                    () -> consumer.poll(POLL).isEmpty() && cluster.leaderOf(client, "jobs", 0) != former);
            send("jobs", 1);

            TestCluster.await(
                    "the record",
                    TestCluster.PATIENCE,
                    () -> !consumer.poll(POLL).isEmpty());
        }
    }
}
