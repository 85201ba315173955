package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Kafka's share consumers. A share group is a queue group, so Holdfast's consumers can be in it, too. */
class KafkaShareIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of());
    }

    private static QueueGroupDescription.Partition only(String topic, String group) {
        return client.queueGroups().describe(topic, group).partitions().get(0);
    }

    /** No record goes to both, and none is left. */
    @Test
    void shouldShareAQueueWithHoldfastsConsumers() throws Exception {
        client.topics().create("jobs", 3, 3);
        List<String> seen = new ArrayList<>();
        try (KafkaShareConsumer<String, String> kafkas = shareConsumer("workers", "implicit");
                QueueConsumer own = client.newQueueConsumer(QueueSettings.of("jobs", "workers"))) {
            kafkas.subscribe(List.of("jobs"));
            TestCluster.await("the group to exist", TestCluster.PATIENCE, () -> {
                kafkas.poll(POLL);
                return !client.queueGroups().list("jobs").isEmpty();
            });
            send("jobs", 300);
            int[] by = new int[2];
            TestCluster.await("all records", TestCluster.PATIENCE, () -> {
                for (ConsumerRecord<String, String> record : kafkas.poll(POLL)) {
                    seen.add(record.value());
                    by[0]++;
                }
                for (QueueDelivery one = own.poll(POLL); one != null; one = own.poll(POLL)) {
                    seen.add(new String(one.record().value(), UTF_8));
                    one.accept().join();
                    by[1]++;
                    if (by[1] % 20 == 0) {
                        break;
                    }
                }
                return seen.size() >= 300;
            });
            kafkas.commitSync();
            try (Admin admin = Admin.create(settings(Map.of()))) {
                ShareGroupDescription group = admin.describeShareGroups(List.of("workers"))
                        .all()
                        .get()
                        .get("workers");
                assertThat(group.groupState()).isEqualTo(GroupState.STABLE);
                assertThat(group.members())
                        .singleElement()
                        .satisfies(member -> assertThat(member.assignment().topicPartitions())
                                .hasSize(3));
            }
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(values(300));
        TestCluster.await(
                "everything to be settled",
                TestCluster.PATIENCE,
                () -> client.queueGroups().describe("jobs", "workers").partitions().stream()
                        .allMatch(one -> one.floor() == one.end()));
    }

    @Test
    void shouldSettleRecordsAsTheConsumerSays() throws Exception {
        client.topics().create("checked", 1, 3);
        send("checked", 4);
        List<String> accepted = new ArrayList<>();
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("checkers", "explicit")) {
            consumer.subscribe(List.of("checked"));
            Map<String, Short> deliveries = new HashMap<>();
            TestCluster.await("all to be settled", TestCluster.PATIENCE, () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                    short count = record.deliveryCount().orElseThrow();
                    deliveries.put(record.value(), count);
                    if (record.value().equals("value-1")) {
                        consumer.acknowledge(record, AcknowledgeType.REJECT);
                    } else if (record.value().equals("value-2") && count < 3) {
                        consumer.acknowledge(record, AcknowledgeType.RELEASE);
                    } else {
                        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                        accepted.add(record.value());
                    }
                }
                consumer.commitSync()
                        .values()
                        .forEach(failure -> assertThat(failure).isEmpty());
                return accepted.size() == 3;
            });
            assertThat(accepted).containsExactlyInAnyOrder("value-0", "value-2", "value-3");
            assertThat(deliveries).containsEntry("value-2", (short) 3).containsEntry("value-0", (short) 1);
        }
        assertThat(only("checked", "checkers").dead()).as("dead letters").isEqualTo(1);
    }

    /** An application finishes, or renews, within this time. */
    @Test
    void shouldTellTheConsumerHowLongItsLeasesAre() throws Exception {
        client.topics().create("leased", 1, 3);
        QueueGroupConfig config =
                QueueGroupConfig.builder().lease(Duration.ofSeconds(70)).build();
        client.queueGroups().create("leased", "patient", config);
        send("leased", 1);
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("patient", "implicit")) {
            consumer.subscribe(List.of("leased"));
            TestCluster.await(
                    "the record",
                    TestCluster.PATIENCE,
                    () -> !consumer.poll(POLL).isEmpty());
            assertThat(consumer.acquisitionLockTimeoutMs()).contains(70_000);
        }
    }

    /** When a consumer leaves, the others get its records without waiting for the end of its leases. */
    @Test
    void shouldGiveBackWhatAConsumerLeaves() throws Exception {
        client.topics().create("left", 1, 3);
        send("left", 5);
        try (KafkaShareConsumer<String, String> leaving = shareConsumer("leavers", "explicit")) {
            leaving.subscribe(List.of("left"));
            TestCluster.await(
                    "the records",
                    TestCluster.PATIENCE,
                    () -> !leaving.poll(POLL).isEmpty());
            assertThat(only("left", "leavers").leased()).isEqualTo(5);
        }
        assertThat(only("left", "leavers").leased()).isZero();
        try (QueueConsumer own = client.newQueueConsumer(QueueSettings.of("left", "leavers"))) {
            QueueDelivery again = own.poll(TestCluster.PATIENCE);
            assertThat(again).isNotNull();
            assertThat(again.deliveryCount()).isEqualTo(2);
        }
        try (Admin admin = Admin.create(settings(Map.of()))) {
            assertThat(admin.listGroups().all().get())
                    .anySatisfy(group -> assertThat(group.groupId()).isEqualTo("leavers"));
            TopicPartition partition = new TopicPartition("left", 0);
            admin.alterShareGroupOffsets("leavers", Map.of(partition, 3L)).all().get();
            assertThat(only("left", "leavers").floor()).isEqualTo(3);
            assertThat(admin.listShareGroupOffsets(Map.of("leavers", new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo("leavers")
                            .get()
                            .get(partition)
                            .startOffset())
                    .isEqualTo(3);
            admin.deleteShareGroups(Set.of("leavers")).all().get();
        }
        assertThat(client.queueGroups().list("left")).isEmpty();
    }

    /** Otherwise the consumer would ask for records again and again, and its application would never learn why none come. */
    @Test
    void shouldRefuseANameThatQueueGroupsCannotHave() {
        client.topics().create("named", 1, 3);
        try (KafkaShareConsumer<String, String> consumer = shareConsumer("team:a", "implicit")) {
            consumer.subscribe(List.of("named"));
            assertThatThrownBy(() -> TestCluster.await(
                            "an error",
                            TestCluster.PATIENCE,
                            () -> !consumer.poll(POLL).isEmpty()))
                    .hasMessageContaining("'team:a' is invalid");
        }
    }
}
