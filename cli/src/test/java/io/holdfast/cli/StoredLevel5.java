package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SchemaAdmin;
import io.holdfast.client.SchemaVersion;
import io.holdfast.client.TierStatus;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.SchemaSubjectNames;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** What level 5 adds, in one node: once for a checkpoint, and once for the log after it. Its tier is the {@link TierFolder}. */
record StoredLevel5(HoldfastClient client, String host) {
    private static final List<String> PLACES = List.of("checkpoint", "log");

    /** With the long topic, the name of its dead-letter topic needs a digest. */
    private static final String LONG_GROUP = "g".repeat(100);

    /** Lower levels permit 8,192 characters. */
    private static final String LONG_SELECTOR = "sql: name = '" + "n".repeat(8_200) + "'";

    void writeFirst() throws IOException, ExecutionException, InterruptedException {
        client.tier().set(Files.createDirectory(TierFolder.PATH).toString(), "");
        blockedTier().writeBlocked();
        client.schemas().register("discarded", StoredSchemas.avro("a"));
        new StoredSchemas(client).deleteRegistry();
        write("checkpoint");
    }

    void writeSecond() throws IOException, ExecutionException, InterruptedException {
        write("log");
    }

    private void write(String place) throws IOException, ExecutionException, InterruptedException {
        client.topics().create(place, 1, 1);
        new StoredGenerations(host + ":9092", place).write();
        new StoredArchivedIds(client, place).write();
        new StoredUsers(client, place).write();
        new StoredPulsarTopic(host, place).write();
        deletions(place).write();
        tier(place).write();
        prepareTwice(place);
        removeAVersion(SchemaSubjectNames.owned(place));
        client.topics().create(longTopic(place), 1, 1);
        client.queueGroups()
                .create(
                        longTopic(place),
                        LONG_GROUP,
                        QueueGroupConfig.builder().filter(LONG_SELECTOR).build());
    }

    private StoredDeletions deletions(String place) {
        return new StoredDeletions(client, "deletions-" + place);
    }

    private StoredTier tier(String place) {
        return new StoredTier(client, "tier-" + place);
    }

    private StoredTier blockedTier() {
        return new StoredTier(client, "tier-blocked");
    }

    private static String longTopic(String place) {
        return place + "t".repeat(180);
    }

    private void prepareTwice(String topic) {
        List<RecordHeader> variant = List.of(new RecordHeader(HeaderNames.ID_VARIANT, new byte[] {'1'}));
        ProducerRecord record =
                new ProducerRecord(topic, null, null, "same".getBytes(UTF_8), variant, 0).withMessageId("same");
        try (Producer producer = client.newProducer()) {
            producer.prepare("shop", record).join();
            producer.prepare("shop", record).join();
        }
    }

    private void removeAVersion(String subject) {
        SchemaAdmin schemas = client.schemas();
        schemas.register(subject, StoredSchemas.avro("kept"));
        int removed = schemas.register(subject, StoredSchemas.avro("removed")).version();
        schemas.deleteVersion(subject, removed, false);
        schemas.deleteVersion(subject, removed, true);
    }

    /** Checks what only a data directory contains. */
    void assertDirectoryKept() throws ExecutionException, InterruptedException {
        assertThat(client.tier().status())
                .returns(TierFolder.PATH.toString(), TierStatus::place)
                .returns(List.of("tier-blocked", "tier-checkpoint", "tier-log"), TierStatus::topics)
                .returns(2, TierStatus::deletedTopics);
        for (String place : PLACES) {
            tier(place).assertListed();
            deletions(place).assertKept();
            new StoredGenerations(host + ":9092", place).assertKept();
            new StoredArchivedIds(client, place).assertKept();
            new StoredUsers(client, place).assertSource();
        }
        SchemaVersion first = client.schemas().register(SchemaSubjectNames.owned("new"), StoredSchemas.avro("a"));
        assertThat(first.version())
                .as("it skips the versions of the discarded registry")
                .isGreaterThan(1);
        blockedTier().assertBlockedUploadsContinue();
    }

    /** Checks what a backup contains too. */
    void assertKept() throws IOException {
        blockedTier().assertBlockedKept();
        for (String place : PLACES) {
            tier(place).assertKept();
            deletions(place).assertOffsets();
            new StoredPulsarTopic(host, place).assertKept();
            new StoredUsers(client, place).assertKept();
            assertThat(client.schedules().listPrepared(place, "", 0).records())
                    .map(PreparedRecord::messageId)
                    .containsExactly("same", "same");
            assertThat(client.deadLetters(longTopic(place), LONG_GROUP).list()).isEmpty();
            assertThat(client.queueGroups()
                            .get(longTopic(place), LONG_GROUP)
                            .config()
                            .filter())
                    .isEqualTo(LONG_SELECTOR);
            String subject = SchemaSubjectNames.owned(place);
            List<SchemaVersion> versions = client.schemas().versions(subject, true);
            assertThat(versions).hasSize(1);
            assertThat(client.schemas()
                            .register(subject, StoredSchemas.avro("next"))
                            .version())
                    .isGreaterThan(versions.get(0).version() + 1);
        }
    }
}
