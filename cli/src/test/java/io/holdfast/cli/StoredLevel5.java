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
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import io.holdfast.record.SchemaSubjectNames;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** All that level 5 adds, in one node: once for a checkpoint, and once for the log after it. */
record StoredLevel5(HoldfastClient client, String kafka) {
    private static final List<String> PLACES = List.of("checkpoint", "log");

    /** With the long topic, the name of its dead-letter topic needs a digest. */
    private static final String LONG_GROUP = "g".repeat(100);

    void writeFirst() {
        client.schemas().register("discarded", StoredSchemas.avro("a"));
        new StoredSchemas(client).deleteRegistry();
        write("checkpoint");
    }

    void writeSecond() {
        write("log");
    }

    private void write(String place) {
        client.topics().create(place, 1, 1);
        new StoredGenerations(kafka, place).write();
        new StoredArchivedIds(client, place).write();
        new StoredUsers(client, place).write();
        prepareTwice(place);
        removeAVersion(SchemaSubjectNames.owned(place));
        client.topics().create(longTopic(place), 1, 1);
        client.queueGroups()
                .create(longTopic(place), LONG_GROUP, QueueGroupConfig.builder().build());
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
    void assertMembersIdsAndDiscard() throws ExecutionException, InterruptedException {
        for (String place : PLACES) {
            new StoredGenerations(kafka, place).assertKept();
            new StoredArchivedIds(client, place).assertKept();
            new StoredUsers(client, place).assertSource();
        }
        SchemaVersion first = client.schemas().register(SchemaSubjectNames.owned("new"), StoredSchemas.avro("a"));
        assertThat(first.version())
                .as("it skips the versions of the discarded registry")
                .isGreaterThan(1);
    }

    /** Checks what a backup contains too. */
    void assertKept() {
        for (String place : PLACES) {
            new StoredUsers(client, place).assertKept();
            assertThat(client.schedules().listPrepared(place, "", 0).records())
                    .map(PreparedRecord::messageId)
                    .containsExactly("same", "same");
            assertThat(client.deadLetters(longTopic(place), LONG_GROUP).list()).isEmpty();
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
