package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NumberedProducer;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.WallClock;
import java.time.Duration;
import java.util.Map;

/** From level 4 on: a topic with the settings that Pulsar's clients need, and the last number of a producer. */
record StoredNumbers(HoldfastClient client, String topic) {
    private static final TopicConfig CONFIG = TopicConfig.builder()
            .partitions(1)
            .replicas(1)
            .partitioner(Partitioner.RANGES)
            .partitioned(true)
            .deduplicate(true)
            .settled(SettledRetention.INTEREST)
            .keepSettledFor(Duration.ofMinutes(5))
            .build();

    void write() {
        client.topics().create(topic, CONFIG);
        assertThat(client.topics().lastOffset(partition())).isEmpty();
        open().send(Map.of(3L, record("a"), 70L, record("b")));
    }

    void assertTopicKept() {
        assertThat(client.topics().get(topic).config()).isEqualTo(CONFIG);
        assertThat(client.topics().lastOffset(partition())).hasValue(1);
    }

    void assertLastNumberKept() {
        assertThat(open().lastNumber()).isEqualTo(70);
    }

    void assertContinues() {
        NumberedProducer old = open();
        NumberedProducer next = open();
        assertThat(next.lastNumber()).isEqualTo(70);
        assertThatThrownBy(() -> old.send(Map.of(71L, record("late")))).hasMessageContaining("newer instance");

        next.send(Map.of(70L, record("b"), 71L, record("c")));
        next.send(Map.of(
                80L,
                record("d"),
                90L,
                record("later").withDeliverAt(WallClock.now().plusSeconds(86_400))));
        assertThat(StoredState.values(client, topic)).containsExactly("a", "b", "c", "d");
        assertThat(open().lastNumber()).isEqualTo(90);

        client.topics().update(topic, CONFIG.toBuilder().deduplicate(false).build());
        assertThatThrownBy(this::open).hasMessageContaining("set deduplicate");
        client.topics().update(topic, CONFIG);
        assertThat(open().lastNumber()).isEqualTo(-1);
    }

    /** The records of the fixture are too old, and those of {@link #assertContinues} are not. */
    void assertKeepsOnlyRecentRecords() throws InterruptedException {
        client.queueGroups()
                .create(
                        topic,
                        "done",
                        QueueGroupConfig.builder().start(Position.latest()).build());
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (client.topics().offset(partition(), Position.earliest()) == 0 && System.nanoTime() - deadline < 0) {
            Thread.sleep(50);
        }
        assertThat(StoredState.values(client, topic)).containsExactly("c", "d");
    }

    private NumberedProducer open() {
        return client.newNumberedProducer("shop", partition());
    }

    private TopicPartition partition() {
        return TopicPartition.of(topic, 0);
    }

    private ProducerRecord record(String value) {
        return ProducerRecord.of(topic, null, value.getBytes(UTF_8));
    }
}
