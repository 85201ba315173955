package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupConsumer;
import io.holdfast.client.GroupConsumerSettings;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueDelivery;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.RecordPosition;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What topics keep, and for how long. */
@Tag("both-engines")
class RetentionIT extends HealthyCluster {
    private static final java.time.Duration PATIENCE = TestCluster.PATIENCE;
    private static final int RECORD_BYTES = 1000;

    @BeforeAll
    static void start() throws Exception {
        share(
                3,
                List.of(
                        "partitions.journal-size: 1MiB",
                        "storage:",
                        "  segment-size: 1MiB",
                        "raft:",
                        "  checkpoint-entries: 50"));
    }

    private static void create(String topic, TopicConfig.Builder config) {
        client.topics().create(topic, config.partitions(1).replicas(3).build());
    }

    private static void publish(String topic, int count) {
        try (Producer producer = client.newProducer()) {
            for (int i = 0; i < count; i++) {
                producer.send(
                        ProducerRecord.of(topic, null, "x".repeat(RECORD_BYTES).getBytes(UTF_8)));
            }
            producer.flush();
        }
    }

    private static long start(String topic) {
        return client.topics().offsets(topic, Position.earliest()).get(0);
    }

    private static long end(String topic) {
        return client.topics().offsets(topic, Position.latest()).get(0);
    }

    private static void settle(String topic, String group, int count) {
        try (QueueConsumer consumer = client.newQueueConsumer(QueueSettings.of(topic, group))) {
            for (int i = 0; i < count; i++) {
                QueueDelivery delivery = consumer.poll(PATIENCE);
                assertThat(delivery).isNotNull();
                delivery.accept().join();
            }
        }
    }

    @Test
    void shouldDropTheOldestBySizeAndFreeTheDisk() {
        create("by-size", TopicConfig.builder().retainBytes(2 << 20));
        publish("by-size", 6000);
        TestCluster.await("the log to be small", PATIENCE, () -> {
            long kept = end("by-size") - start("by-size");
            return kept * RECORD_BYTES <= 2 << 20;
        });
        assertThat((end("by-size") - start("by-size")) * RECORD_BYTES).isGreaterThan(1 << 20);
        publish("by-size", 10); // and it goes on
        assertThat(end("by-size")).isEqualTo(6010);
    }

    @Test
    void shouldDropByAgeAndChangeWhileItRuns() {
        create("by-age", TopicConfig.builder());
        publish("by-age", 5);
        assertThat(start("by-age")).isZero();
        client.topics()
                .update(
                        "by-age",
                        TopicConfig.builder().retainFor(Duration.ofSeconds(2)).build());
        TestCluster.await("the old records to go", PATIENCE, () -> start("by-age") == 5);
        assertThat(client.topics().get("by-age").config().retainFor().getSeconds())
                .isEqualTo(2);
        assertThatThrownBy(() -> client.topics()
                        .update("by-age", TopicConfig.builder().replicas(2).build()))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.INVALID_REQUEST));
    }

    @Test
    void shouldLetRecordsGoWhenEveryGroupHasSettledThemAndNotBefore() throws Exception {
        create("interest", TopicConfig.builder().settled(SettledRetention.INTEREST));
        publish("interest", 10);
        Thread.sleep(2500); // two rounds of retention
        assertThat(start("interest")).as("the topic has no group yet").isZero();
        client.queueGroups().create("interest", "a", QueueGroupConfig.builder().build());
        client.queueGroups().create("interest", "b", QueueGroupConfig.builder().build());
        settle("interest", "a", 10);
        Thread.sleep(2500);
        assertThat(start("interest")).as("b has settled nothing").isZero();
        settle("interest", "b", 4);
        TestCluster.await("what both have settled to go", PATIENCE, () -> start("interest") == 4);
    }

    /** No kind of retention deletes records that a queue group or a consumer group still needs. */
    @Test
    void shouldKeepWhatAConsumerGroupHasNotReadYet() throws Exception {
        List<String> topics = List.of("both-interest", "both-work", "both-protected");
        create(topics.get(0), TopicConfig.builder().settled(SettledRetention.INTEREST));
        create(topics.get(1), TopicConfig.builder().settled(SettledRetention.WORK_QUEUE));
        create(topics.get(2), TopicConfig.builder().protectUnsettled(true).retainFor(Duration.ofSeconds(1)));
        GroupConsumerSettings settings = GroupConsumerSettings.of("both", topics.toArray(String[]::new));
        try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
            TestCluster.await("the partitions", PATIENCE, () -> {
                consumer.poll(java.time.Duration.ZERO);
                return topics.stream()
                        .allMatch(topic -> consumer.assignment().stream()
                                .anyMatch(one -> one.topic().equals(topic)));
            });
        } // a group without members counts too, and one that has committed nothing
        for (String topic : topics) {
            publish(topic, 10);
            settle(topic, "workers", 10);
        }
        Thread.sleep(2500); // two rounds of retention
        for (String topic : topics) {
            assertThat(start(topic)).as("%s is not read yet", topic).isZero();
        }

        int read = 0;
        try (GroupConsumer consumer = client.newGroupConsumer(settings)) {
            long deadline = System.nanoTime() + PATIENCE.toNanos();
            while (read < 30 && System.nanoTime() < deadline) {
                read += consumer.poll(java.time.Duration.ofMillis(200)).size();
            }
            consumer.commit();
        }
        assertThat(read).as("all records of all topics").isEqualTo(30);
        for (String topic : topics) {
            TestCluster.await("what both have done to go from " + topic, PATIENCE, () -> start(topic) == 10);
        }
    }

    @Test
    void shouldHaveOneGroupInAWorkQueue() {
        create("work", TopicConfig.builder().settled(SettledRetention.WORK_QUEUE));
        publish("work", 3);
        settle("work", "only", 3);
        assertThatThrownBy(() -> client.queueGroups()
                        .create("work", "second", QueueGroupConfig.builder().build()))
                .hasMessageContaining("a work queue has only one group");
        TestCluster.await("settled records to go", PATIENCE, () -> start("work") == 3);
    }

    @Test
    void shouldRefuseNewRecordsWhenFullOfUnsettledOnesAndTakeThemAgainWhenTheyAreSettled() {
        create(
                "protected",
                TopicConfig.builder()
                        .retainBytes(500_000)
                        .protectUnsettled(true)
                        .settled(SettledRetention.INTEREST));
        client.queueGroups().create("protected", "g", QueueGroupConfig.builder().build());
        publish("protected", 700);
        TestCluster.await("the topic to be full", PATIENCE, () -> isFull("protected"));
        assertThat(start("protected")).as("nothing unsettled goes").isZero();
        settle("protected", "g", (int) end("protected"));
        TestCluster.await("room", PATIENCE, () -> !isFull("protected"));
    }

    /** RateLimitTest checks the exact number. */
    @Test
    void shouldTakeNoMoreBytesASecondThanTheTopicSays() {
        create("slow", TopicConfig.builder().publishBytesPerSecond(1));
        List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .deliveryTimeout(PATIENCE.multipliedBy(2))
                .build())) {
            byte[] value = "x".repeat(RECORD_BYTES).getBytes(UTF_8);
            TestCluster.await("a record that has to wait", PATIENCE, () -> {
                sent.add(producer.send(ProducerRecord.of("slow", null, value)));
                try {
                    sent.get(sent.size() - 1).get(1, TimeUnit.SECONDS);
                    return false;
                } catch (TimeoutException e) {
                    return true;
                } catch (InterruptedException | ExecutionException e) {
                    throw new AssertionError(e);
                }
            });
            assertThat(end("slow")).as("each would take a quarter of an hour").isLessThan(sent.size());

            client.topics().update("slow", TopicConfig.builder().build());
            sent.forEach(CompletableFuture::join);
        }
        assertThat(end("slow")).as("all of them, once").isEqualTo(sent.size());
    }

    private static boolean isFull(String topic) {
        try (Producer producer = client.newProducer(ProducerSettings.builder()
                .deliveryTimeout(java.time.Duration.ofMillis(800))
                .build())) {
            producer.send(ProducerRecord.of(topic, null, "y".getBytes(UTF_8))).join();
            return false;
        } catch (CompletionException e) {
            assertThat(e.getCause())
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            refusal -> assertThat(refusal.reason())
                                    .isIn(ErrorReason.TOPIC_FULL, ErrorReason.DEADLINE_EXPIRED));
            return true;
        }
    }
}
