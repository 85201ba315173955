package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.DeadLetters;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueLeases.Leased;
import io.holdfast.client.QueueOrder;
import io.holdfast.client.Settlement.Outcome;
import io.holdfast.client.TopicConfig;
import io.holdfast.record.KeyHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Ordered queue groups of topics whose only partition is split. */
class SplitQueuesIT extends HealthyCluster {
    /** Keys that move to partition 1. */
    private static final List<String> MOVED = IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(key -> KeyHash.partition(KeyHash.of(key.getBytes(UTF_8)), 2) == 1)
            .limit(3)
            .toList();

    private static final String FIRST = MOVED.get(0);

    @BeforeAll
    static void start() throws Exception {
        share(3, List.of());
    }

    private static void createWithGroup(String topic, QueueOrder order) {
        client.topics()
                .create(
                        topic,
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(3)
                                .partitioner(Partitioner.RANGES)
                                .build());
        client.queueGroups()
                .create(
                        topic,
                        "g",
                        QueueGroupConfig.builder().order(order).failuresMax(1).build());
    }

    private static void split(String topic) {
        TopicConfig config = client.topics().get(topic).config();
        client.topics().update(topic, config.toBuilder().partitions(2).build());
    }

    private static void publish(String topic, String value, List<String> keys) {
        try (Producer producer = client.newProducer()) {
            keys.forEach(key -> producer.send(ProducerRecord.of(topic, key.getBytes(UTF_8), value.getBytes(UTF_8))));
            producer.flush();
        }
    }

    /** Polls until there is nothing more, or until it has this many records. */
    private static List<Leased> poll(String topic, int records, Duration patience) {
        QueueLeases queue = client.queueLeases(topic, "g", "m");
        List<Leased> leased = new ArrayList<>();
        while (leased.size() < records) {
            List<Leased> more = queue.poll(records - leased.size(), patience, null);
            if (more.isEmpty()) {
                break;
            }
            leased.addAll(more);
        }
        return leased;
    }

    private static void settle(String topic, Leased leased, Outcome outcome) {
        client.queueLeases(topic, "g", "m").settle(leased, outcome, null, "no");
    }

    private static String name(Leased leased) {
        return new String(Objects.requireNonNull(leased.record().key()), UTF_8) + " "
                + new String(leased.record().value(), UTF_8);
    }

    @Test
    void shouldHoldBackOnlyTheKeyOfAParkedRecord() {
        createWithGroup("parked", QueueOrder.KEYED_PARK_FAILED);
        publish("parked", "old", MOVED);
        for (Leased leased : poll("parked", 3, TestCluster.PATIENCE)) {
            settle("parked", leased, name(leased).equals(FIRST + " old") ? Outcome.RETRY : Outcome.ACCEPT);
        }

        split("parked");
        publish("parked", "new", MOVED);

        assertThat(poll("parked", 2, TestCluster.PATIENCE))
                .extracting(SplitQueuesIT::name)
                .containsExactlyInAnyOrder(MOVED.get(1) + " new", MOVED.get(2) + " new");
        assertThat(poll("parked", 1, Duration.ofMillis(500))).isEmpty();
    }

    @Test
    void shouldDeliverARedrivenRecordBeforeLaterOnesInTheNewPartition() {
        createWithGroup("redriven", QueueOrder.KEYED);
        publish("redriven", "old", List.of(FIRST));
        settle("redriven", poll("redriven", 1, TestCluster.PATIENCE).get(0), Outcome.REJECT);
        DeadLetters letters = client.deadLetters("redriven", "g");
        TestCluster.await(
                "the dead letter", TestCluster.PATIENCE, () -> letters.list().size() == 1);
        split("redriven");
        publish("redriven", "new", MOVED);
        poll("redriven", 3, TestCluster.PATIENCE).forEach(leased -> settle("redriven", leased, Outcome.ACCEPT));

        assertThat(letters.redrive(letters.list())).allMatch(result -> result.error() == null);
        publish("redriven", "newer", List.of(FIRST));

        List<Leased> next = poll("redriven", 2, Duration.ofMillis(1500));
        assertThat(next).extracting(SplitQueuesIT::name).containsExactly(FIRST + " old");
        settle("redriven", next.get(0), Outcome.ACCEPT);
        assertThat(poll("redriven", 1, TestCluster.PATIENCE))
                .extracting(SplitQueuesIT::name)
                .containsExactly(FIRST + " newer");
    }

    @Test
    void shouldDeliverRecordsAgainBeforeLaterOnesInTheNewPartition() {
        createWithGroup("sought", QueueOrder.KEYED);
        publish("sought", "old", List.of(FIRST));
        split("sought");
        publish("sought", "new", List.of(FIRST));
        poll("sought", 1, TestCluster.PATIENCE).forEach(leased -> settle("sought", leased, Outcome.ACCEPT));
        poll("sought", 1, TestCluster.PATIENCE).forEach(leased -> settle("sought", leased, Outcome.ACCEPT));

        client.queueGroups().seek("sought", "g", List.of(0), Position.earliest());
        publish("sought", "newer", List.of(FIRST));

        assertThat(poll("sought", 2, Duration.ofMillis(1500)))
                .extracting(SplitQueuesIT::name)
                .containsExactly(FIRST + " old");
    }
}
