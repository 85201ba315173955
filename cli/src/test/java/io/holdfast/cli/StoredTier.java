package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.ProducerSettings;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReplicaTier;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.offload.ObjectNames;
import io.holdfast.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** From level 5 on: a topic with a local limit, in a cluster with a tier. With {@link #OBJECT_SIZE}, each record becomes one object. */
record StoredTier(HoldfastClient client, String topic) {
    static final String OBJECT_SIZE = "1KiB";

    private static final int RECORDS = 6;
    private static final int FIRST = 2;
    private static final Duration LOCAL_TIME = Duration.ofDays(1);

    /** Leaves objects, the garbage of a trim, and a deleted topic. */
    void write() throws InterruptedException {
        client.topics()
                .create("deleted", TopicConfig.builder().retainLocalBytes(1L).build());
        client.topics().delete("deleted");
        append();
        limit();
        await(tier -> tier.localStartOffset() == RECORDS);
        client.topics().trim(partition(), FIRST);
    }

    /** Returns when the node has deleted the garbage, and the objects of the deleted topic. */
    void writeSwept() throws InterruptedException {
        write();
        await(tier -> tier.garbageObjects() == 0 && client.tier().status().deletedTopics() == 0);
    }

    /** Leaves the intent of an upload that fails, until {@link #unblock}: a file has the name of the topic's folder. */
    void writeBlocked() throws IOException, InterruptedException {
        append();
        Files.createDirectories(objects().getParent());
        Files.createFile(objects());
        limit();
        await(tier -> !tier.problem().isEmpty());
    }

    /** Call it when the node has ended. */
    static void unblock() throws IOException {
        try (Stream<Path> files = Files.find(
                TierFolder.PATH, 2, (file, attributes) -> attributes.isRegularFile() && attributes.size() == 0)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private Path objects() {
        return TierFolder.PATH.resolve(ObjectNames.folder(
                client.cluster().describe().id(), client.topics().get(topic).id()));
    }

    /** The queue group needs none of the records, but the command of each offload names it. */
    private void append() {
        client.topics().create(topic, 1, 1);
        try (Producer producer = client.newProducer(
                ProducerSettings.builder().compression(Compression.NONE).build())) {
            for (int number = 0; number < RECORDS; number++) {
                producer.send(ProducerRecord.of(topic, null, value(number).getBytes(UTF_8)))
                        .join();
            }
        }
        client.queueGroups()
                .create(
                        topic,
                        "late",
                        QueueGroupConfig.builder().start(Position.latest()).build());
    }

    private static String value(int number) {
        return number + " ".repeat(1200);
    }

    private void limit() {
        client.topics().update(topic, config -> config.retainLocalBytes(1L).retainLocalFor(LOCAL_TIME));
    }

    /** Checks what a backup contains too. */
    void assertKept() {
        assertRecordsFrom(FIRST);
    }

    void assertBlockedKept() {
        assertRecordsFrom(0);
    }

    private void assertRecordsFrom(int first) {
        assertThat(client.topics().get(topic).config())
                .returns(LOCAL_TIME, TopicConfig::retainLocalFor)
                .returns(1L, TopicConfig::retainLocalBytes);
        assertThat(StoredState.values(client, topic))
                .isEqualTo(IntStream.range(first, RECORDS)
                        .mapToObj(StoredTier::value)
                        .toList());
    }

    /** No record is on the node's disk. */
    void assertListed() {
        assertListed(FIRST);
    }

    void assertSwept() {
        assertListed(0);
        assertThat(client.tier().status().deletedTopics()).isZero();
    }

    private void assertListed(long garbage) {
        assertThat(client.topics().offset(partition(), Position.earliest())).isEqualTo(FIRST);
        assertThat(client.topics().countBefore(List.of(partition()), Position.latest()))
                .isEqualTo(RECORDS - FIRST);
        assertThat(tier())
                .returns((long) RECORDS, ReplicaTier::localStartOffset)
                .returns((long) RECORDS - FIRST, ReplicaTier::objects)
                .returns(garbage, ReplicaTier::garbageObjects);
    }

    void assertBlockedUploadsContinue() throws InterruptedException {
        await(tier -> tier.localStartOffset() == RECORDS);
        assertThat(tier().garbageObjects()).as("the old intents").isPositive();
        assertBlockedKept();
    }

    private void await(Predicate<ReplicaTier> condition) throws InterruptedException {
        for (ReplicaTier tier = tier(); tier == null || !condition.test(tier); tier = tier()) {
            Thread.sleep(50);
        }
    }

    private @Nullable ReplicaTier tier() {
        return client.cluster().describe().replicas().stream()
                .filter(replica -> replica.partition().topic().equals(topic))
                .findAny()
                .orElseThrow()
                .tier();
    }

    private TopicPartition partition() {
        return TopicPartition.of(topic, 0);
    }
}
