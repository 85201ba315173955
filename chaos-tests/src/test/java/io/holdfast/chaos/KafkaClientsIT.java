package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import io.holdfast.client.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's own Java clients, unchanged. */
@Tag("both-engines")
@Tag("smoke")
class KafkaClientsIT extends KafkaCluster {
    @BeforeAll
    static void start() throws IOException {
        shareForKafka(3, List.of("storage.compaction-lag=1s"));
    }

    @Test
    void shouldCreateAndDeleteTopics() throws Exception {
        try (Admin admin = Admin.create(settings(Map.of()))) {
            admin.createTopics(List.of(new NewTopic("made", 4, (short) 3)))
                    .all()
                    .get();
            assertThat(client.topics().get("made").config().partitions()).isEqualTo(4);
            assertThat(admin.listTopics().names().get()).contains("made");
            assertThatThrownBy(() -> admin.createTopics(List.of(new NewTopic("made", 1, (short) 3)))
                            .all()
                            .get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(TopicExistsException.class);
            admin.deleteTopics(List.of("made")).all().get();
            assertThat(admin.listTopics().names().get()).doesNotContain("made");
        }
    }

    /** Each in both directions: what one protocol writes, the other reads. */
    @Test
    void shouldShareTopicsWithHoldfastsClients() throws Exception {
        client.topics().create("shared", 3, 3);
        send("shared", 100);
        Set<String> read = new HashSet<>();
        try (Reader reader = client.newReader(ReaderSettings.of("shared"))) {
            for (ReceivedRecord record : reader) {
                read.add(new String(record.value(), UTF_8));
            }
        }
        assertThat(read).containsExactlyInAnyOrderElementsOf(values(100));

        client.topics().create("back", 1, 3);
        try (io.holdfast.client.Producer producer = client.newProducer();
                KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            for (String value : values(50)) {
                producer.send(ProducerRecord.of("back", null, value.getBytes(UTF_8)))
                        .join();
            }
            TopicPartition partition = new TopicPartition("back", 0);
            consumer.assign(List.of(partition));
            assertThat(poll(consumer, 50)).containsExactlyElementsOf(values(50));
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 50L);
            consumer.seek(partition, 48);
            assertThat(poll(consumer, 2)).containsExactly("value-48", "value-49");
            assertThat(consumer.offsetsForTimes(Map.of(partition, 0L))
                            .get(partition)
                            .offset())
                    .isZero();
        }
    }

    /** Batches of this size wait for their producer's window, and the node reads ahead for the consumer. */
    @Test
    void shouldWriteAndReadMegabytesInOrder() throws Exception {
        client.topics().create("bulk", 1, 3);
        List<String> values =
                values(400).stream().map(value -> value + "x".repeat(20_000)).toList();
        try (KafkaProducer<String, String> producer = producer(Map.of("batch.size", 65_536))) {
            values.forEach(
                    value -> producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("bulk", value)));
        }
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition("bulk", 0)));
            assertThat(poll(consumer, values.size()).equals(values))
                    .as("the same values")
                    .isTrue();
        }
    }

    @Test
    void shouldCreateTopicsThatAProducerNames() throws Exception {
        send("sudden", 3);
        assertThat(client.topics().get("sudden").config().partitions()).isEqualTo(1);
    }

    @Test
    void shouldShareTheWorkInAGroup() throws Exception {
        client.topics().create("grouped", 4, 3);
        send("grouped", 200);
        Map<String, Object> member = Map.of("group.id", "readers", "auto.offset.reset", "earliest");
        List<String> seen = new ArrayList<>();
        try (KafkaConsumer<String, String> one = consumer(member);
                KafkaConsumer<String, String> other = consumer(member)) {
            one.subscribe(List.of("grouped"));
            other.subscribe(List.of("grouped"));
            TestCluster.await("both to have partitions, and all records", TestCluster.PATIENCE, () -> {
                for (KafkaConsumer<String, String> consumer : List.of(one, other)) {
                    for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
                        seen.add(record.value());
                    }
                    consumer.commitSync();
                }
                return one.assignment().size() == 2 && other.assignment().size() == 2 && seen.size() >= 200;
            });
        }
        assertThat(seen).containsAll(values(200));
        try (KafkaConsumer<String, String> later = consumer(member)) {
            Set<TopicPartition> all = IntStream.range(0, 4)
                    .mapToObj(p -> new TopicPartition("grouped", p))
                    .collect(Collectors.toSet());
            assertThat(later.committed(all).values().stream()
                            .mapToLong(OffsetAndMetadata::offset)
                            .sum())
                    .isEqualTo(200);
        }
        assertThat(client.consumerGroups().describe("readers").partitions())
                .as("seen by holdfast group describe")
                .hasSize(4)
                .allSatisfy(partition -> assertThat(partition.lag()).isZero());
    }

    @Test
    void shouldGiveOneLagForPartitionsWithoutACommit() throws Exception {
        client.topics().create("hung", 3, 3);
        send("hung", 300);
        try (KafkaConsumer<String, String> none = consumer(
                        Map.of("group.id", "no-commit", "auto.offset.reset", "earliest", "enable.auto.commit", false));
                KafkaConsumer<String, String> one = consumer(Map.of("group.id", "one-commit"))) {
            none.subscribe(List.of("hung"));
            poll(none, 1);
            List<Long> ends = client.topics().offsets("hung", Position.latest());
            one.commitSync(
                    Map.of(new TopicPartition("hung", ends.indexOf(Collections.max(ends))), new OffsetAndMetadata(1)));
            Map<String, Long> lags = Map.of("no-commit", 300L, "one-commit", 299L);

            lags.forEach((group, lag) -> assertThat(client.consumerGroups().describe(group).partitions().stream()
                            .mapToLong(ConsumerGroupDescription.Partition::lag)
                            .sum())
                    .isEqualTo(lag));
            assertThat(client.consumerGroups().describe("no-commit").partitions())
                    .hasSize(3)
                    .noneMatch(partition -> partition.member().isEmpty());
            TestCluster.await(
                    "the same backlogs",
                    TestCluster.PATIENCE,
                    () -> lags.equals(client.cluster().backlogs("hung").groups().stream()
                            .collect(Collectors.toMap(GroupBacklogs.Backlog::group, GroupBacklogs.Backlog::records))));
        }
    }

    /** The last offset that was committed counts, though many are committed at a time. */
    @Test
    void shouldKeepTheOrderOfCommits() {
        client.topics().create("counted", 1, 3);
        TopicPartition partition = new TopicPartition("counted", 0);
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("group.id", "counters"))) {
            consumer.assign(List.of(partition));
            AtomicInteger answered = new AtomicInteger();
            for (long offset = 1; offset <= 300; offset++) {
                consumer.commitAsync(
                        Map.of(partition, new OffsetAndMetadata(offset, "after " + offset)),
                        (offsets, failure) -> answered.incrementAndGet());
            }
            TestCluster.await("all answers", TestCluster.PATIENCE, () -> {
                consumer.poll(POLL);
                return answered.get() == 300;
            });
            assertThat(consumer.committed(Set.of(partition)))
                    .containsEntry(partition, new OffsetAndMetadata(300, "after 300"));
        }
    }

    @Test
    void shouldLetTheNewerOfTwoWithTheSameInstanceIdStay() {
        client.topics().create("static", 1, 3);
        Map<String, Object> member =
                Map.of("group.id", "fixed", "group.instance.id", "worker-0", "auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> older = consumer(member);
                KafkaConsumer<String, String> newer = consumer(member)) {
            older.subscribe(List.of("static"));
            TestCluster.await("the first to have the partition", TestCluster.PATIENCE, () -> {
                older.poll(POLL);
                return !older.assignment().isEmpty();
            });
            newer.subscribe(List.of("static"));
            assertThatThrownBy(() -> TestCluster.await("the first to be fenced", TestCluster.PATIENCE, () -> {
                        newer.poll(POLL);
                        older.poll(POLL);
                        return false;
                    }))
                    .isInstanceOf(FencedInstanceIdException.class);
            newer.poll(POLL);
            assertThat(newer.assignment()).hasSize(1);
        }
    }

    /** The last record is a tombstone that has expired. It stays, since some consumers fail on a batch without records. */
    @Test
    void shouldReachTheEndOfACompactedTopic() throws Exception {
        client.topics()
                .create(
                        "forgotten",
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(3)
                                .compaction(Compaction.builder()
                                        .after(Duration.ZERO)
                                        .within(Duration.ofSeconds(1))
                                        .keepTombstones(Duration.ofMillis(1))
                                        .build())
                                .build());
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (String value : new String[] {"once", null, null}) {
                producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("forgotten", "key", value))
                        .get();
            }
        }
        TestCluster.await("compaction", TestCluster.PATIENCE, () -> {
            try (Reader reader = client.newReader(ReaderSettings.of("forgotten"))) {
                return reader.iterator().next().offset() == 2;
            }
        });
        TopicPartition partition = new TopicPartition("forgotten", 0);
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, 1)).containsOnlyNulls();
            assertThat(consumer.position(partition)).isEqualTo(3);
        }
    }

    /** The consumer first asks for the id of the old topic, and for an offset that the new one does not have yet. */
    @Test
    void shouldNoticeThatATopicWasCreatedAgain() throws Exception {
        client.topics().create("renewed", 1, 3);
        send("renewed", 10);
        Map<String, Object> settings = Map.of("auto.offset.reset", "earliest", "allow.auto.create.topics", false);
        try (KafkaConsumer<String, String> consumer = consumer(settings)) {
            consumer.assign(List.of(new TopicPartition("renewed", 0)));
            poll(consumer, 10);
            client.topics().delete("renewed");
            client.topics().create("renewed", 1, 3);
            send("renewed", 3);
            assertThat(poll(consumer, 3)).containsExactlyElementsOf(values(3));
        }
    }
}
