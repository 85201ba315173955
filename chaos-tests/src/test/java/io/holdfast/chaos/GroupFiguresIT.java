package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.DeadLetters;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.ReplicaRole;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What nodes tell Prometheus about groups. */
class GroupFiguresIT extends HealthyCluster {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TOPIC = "figures";

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of("partitions:", "  hibernate-after: 12s")); // longer than between two looks at the groups
    }

    /** Of all nodes together; -1 if none has it. */
    private static double sum(String figure, String kind, String group) {
        double sum = -1;
        for (int node = 1; node <= 3; node++) {
            for (String line : cluster.metrics(node).lines().toList()) {
                if (line.startsWith(figure + "{")
                        && line.contains("kind=\"" + kind + "\"")
                        && line.contains("topic=\"" + TOPIC + "\"")
                        && line.contains("group=\"" + group + "\"")) {
                    sum = Math.max(0, sum) + Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
                }
            }
        }
        return sum;
    }

    private static void awaitSum(double expected, String figure, String kind, String group) {
        TestCluster.await(
                figure + " of " + group + " to be " + expected, PATIENCE, () -> sum(figure, kind, group) == expected);
    }

    @Test
    void shouldTellHowFarGroupsAreBehindAndHowManyDeadLettersThereAre() throws Exception {
        client.topics().create(TOPIC, 2, 1); // some nodes have neither the topic nor its dead letters
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < 10; i++) {
                producer.send(ProducerRecord.of(TOPIC, new byte[] {(byte) i}, new byte[] {1}));
            }
        }
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of(TOPIC, "queue"))) {
            for (int i = 0; i < 5; i++) {
                QueueDelivery delivery = consumer.poll(PATIENCE);
                assertThat(delivery).isNotNull();
                (i < 3 ? delivery.reject("bad") : delivery.accept()).join();
            }
        }
        int read = 0;
        try (GroupConsumer consumer = client.newGroupConsumer(GroupConsumerSettings.of("stream", TOPIC))) {
            while (read < 10) {
                read += consumer.poll(PATIENCE).size();
            }
            consumer.commit();
        }
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(TOPIC, null, new byte[] {1})).join();
        }

        awaitSum(6, "holdfast_group_lag_records", "queue", "queue");
        awaitSum(1, "holdfast_group_lag_records", "stream", "stream");
        assertThat(sum("holdfast_group_oldest_age_seconds", "stream", "stream")).isPositive();
        awaitSum(3, "holdfast_group_dead_letters", "queue", "queue");
        assertThat(dead()).isEqualTo(3);

        DeadLetters letters = client.deadLetters(TOPIC, "queue");
        TestCluster.await(
                "the dead-letter topic to have them",
                PATIENCE,
                () -> letters.list().size() == 3);
        letters.redrive(letters.list().subList(0, 1));
        assertThat(dead()).as("one was given back").isEqualTo(2);
        letters.purge();
        TestCluster.await("the others to be purged", PATIENCE, () -> dead() == 0);
        awaitSum(0, "holdfast_group_dead_letters", "queue", "queue");
        awaitSum(7, "holdfast_group_lag_records", "queue", "queue");

        if (!"shared".equals(System.getenv("HOLDFAST_PARTITIONS_ENGINE"))) {
            awaitHibernation();
            awaitSum(1, "holdfast_group_lag_records", "stream", "stream");
        }
    }

    /** Each leader has had more dead letters than are left. */
    @Test
    void shouldCountTheDeadLettersAfterAPurgeOnce() {
        client.topics().create("purged", 3, 1);
        DeadLetters letters = client.deadLetters("purged", "queue");
        reject(30);
        TestCluster.await("the dead letters", PATIENCE, () -> letters.count() == 30);
        letters.purge();
        reject(1);

        TestCluster.await(
                "one dead letter in all partitions",
                PATIENCE,
                () -> client.cluster().backlogs("purged").groups().stream()
                        .anyMatch(one -> one.records() == 0 && one.deadLetters() == 1));
    }

    private static void reject(int records) {
        try (Producer producer = client.newProducer();
                QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of("purged", "queue"))) {
            for (int i = 0; i < records; i++) {
                producer.send(ProducerRecord.of("purged", new byte[] {(byte) i}, new byte[1]));
            }
            for (int i = 0; i < records; i++) {
                Objects.requireNonNull(consumer.poll(PATIENCE)).reject("bad").join();
            }
        }
    }

    private static void awaitHibernation() {
        for (int node = 1; node <= 3; node++) {
            int one = node;
            TestCluster.await("the shards of the consumer groups to rest on node " + node, PATIENCE, () -> {
                Collection<ReplicaDescription> shards =
                        cluster.replicas(client, one, "__consumer-groups").values();
                return !shards.isEmpty() && shards.stream().allMatch(shard -> shard.role() == ReplicaRole.HIBERNATED);
            });
        }
    }

    private static long dead() {
        return client.queueGroups().describe(TOPIC, "queue").partitions().stream()
                .mapToLong(QueueGroupDescription.Partition::dead)
                .sum();
    }
}
