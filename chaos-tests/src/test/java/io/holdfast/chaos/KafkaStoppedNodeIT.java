package io.holdfast.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What Kafka's clients see while one of three nodes is stopped. */
class KafkaStoppedNodeIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
        client.topics().create("orders", 1, 3);
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("group.id", "billing"))) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
        }
        cluster.stop(3);
    }

    /** The client asks each node that the metadata name, and fails if one does not answer. */
    @Test
    void shouldListGroups() {
        try (Admin admin = Admin.create(settings(Map.of()))) {
            TestCluster.await(
                    "the group to be listed",
                    TestCluster.PATIENCE,
                    () -> groups(admin).contains("billing"));
        }
    }

    /** None if the call fails. */
    private static List<String> groups(Admin admin) {
        return admin.listGroups(new ListGroupsOptions().timeoutMs(5000))
                .all()
                .toCompletionStage()
                .thenApply(all -> all.stream().map(GroupListing::groupId).toList())
                .exceptionally(failure -> List.of())
                .toCompletableFuture()
                .join();
    }

    @Test
    void shouldShowTheReplicaAsOffline() {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            TestCluster.await("the replica to be offline", TestCluster.PATIENCE, () -> {
                Node[] offline = consumer.listTopics().get("orders").get(0).offlineReplicas();
                return offline.length == 1 && offline[0].id() == 3;
            });
        }
    }
}
