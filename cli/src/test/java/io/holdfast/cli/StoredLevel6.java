package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Permission;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.StreamConfig;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** What level 6 adds, in one node: once for a checkpoint, and once for the log after it. */
record StoredLevel6(HoldfastClient client, String place) {
    static final List<String> PLACES = List.of("checkpoint", "log");

    private static final Duration WINDOW = Duration.ofDays(36_000);

    void write() {
        client.topics().create(name("chosen"), 1, 1);
        client.topics().create(name("grown"), 1, 0);
        client.topics().update(name("grown"), config -> config.partitions(2).retainBytes(1 << 30));

        client.security().createUser(place, "a long password", List.of());
        client.security().grant(List.of(onQueues()));

        for (String topic : List.of(name("trimmed"), name("discarded"))) {
            client.topics()
                    .create(topic, TopicConfig.builder().dedupWindow(WINDOW).build());
            List.of("first", "second").forEach(id -> send(topic, id));
        }
        client.topics().trim(new TopicPartition(name("trimmed"), 0, 0), 1);
        discardTheSecond(name("discarded"));

        client.topics()
                .create(
                        name("erased"),
                        TopicConfig.builder().stream(StreamConfig.builder().build())
                                .build());
        List.of("first", "secret", "third").forEach(value -> send(name("erased"), value));
        client.streams().erase(name("erased"), 1);
    }

    private void discardTheSecond(String topic) {
        MirrorAdmin mirrors = client.mirrors();
        mirrors.demote(mirrors.describe(topic).status());
        mirrors.discard(mirrors.describe(topic).status(), 0, 1, 2);
        mirrors.beginPromotion(mirrors.describe(topic).status(), 0);
        mirrors.finishPromotion(mirrors.describe(topic).status());
    }

    /** The argument of a restore that copies the ids of one topic into another. */
    String restoredTopic() {
        return "--topic=" + name("trimmed") + "=" + name("restored");
    }

    /** Checks what a backup contains too. */
    void assertKept() {
        assertThat(client.topics().get(name("grown")).config())
                .returns(2, TopicConfig::partitions)
                .returns(1L << 30, TopicConfig::retainBytes)
                .returns(Partitioner.KAFKA, TopicConfig::partitioner);
        assertThat(client.security().permissions(place)).containsExactly(onQueues());
        assertKnowsBothIds(name("trimmed"));
        assertThat(send(name("discarded"), "first")).isZero();
        assertThat(send(name("discarded"), "second")).isGreaterThan(1);
        assertThat(StoredState.values(client, name("erased"))).containsExactly("first", "third");
    }

    /** Checks what only a data directory contains. */
    void assertDirectoryKept() {
        assertKnowsBothIds(name("restored"));
    }

    private void assertKnowsBothIds(String topic) {
        assertThat(List.of(send(topic, "first"), send(topic, "second"))).containsExactly(0L, 1L);
    }

    private Permission onQueues() {
        return new Permission(place, Permission.Action.CONSUME, Permission.ResourceType.QUEUE, "/jobs*");
    }

    private String name(String topic) {
        return topic + "-" + place;
    }

    private long send(String topic, String id) {
        try (Producer producer = client.newProducer()) {
            return producer.send(ProducerRecord.of(topic, null, id.getBytes(StandardCharsets.UTF_8))
                            .withMessageId(id))
                    .join()
                    .offset();
        }
    }
}
