package io.holdfast.cli.copy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.StoredBatches;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaSettingsRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.record.RecordBatch;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The last row of each key in the topic of a schema registry. See docs/formats/schemas.md. For one thread. */
final class RegistryRows {
    private static final int READ_BYTES = 1 << 20;

    final Map<Integer, SchemaRow> schemas = new TreeMap<>();
    final Map<String, NavigableMap<Integer, SchemaVersionRow>> subjects = new TreeMap<>();
    final Map<String, SchemaSettingsRow> settings = new TreeMap<>();
    private RegistryEnd read = RegistryEnd.NONE;
    private long changes;

    /** It reads past the given end, because compaction can have moved a row there. */
    void catchUp(HoldfastClient cluster, RegistryEnd end) {
        if (end.equals(read)) {
            return;
        }
        if (end.topicId() != read.topicId()
                || end.offset() < read.offset()
                || SchemaTopic.isSkip(read.offset(), end.offset())) {
            changes++;
            schemas.clear();
            subjects.clear();
            settings.clear();
            read = new RegistryEnd(end.topicId(), 0);
        }
        for (long from = -1; end.offset() > 0 && from < read.offset(); ) {
            from = read.offset();
            StoredBatches page = cluster.backups().read(end.partition(), from, Long.MAX_VALUE, READ_BYTES);
            page.batches().forEach(batch -> add(batch.bytes()));
            read = new RegistryEnd(end.topicId(), page.nextOffset());
        }
    }

    /** Rises with each row. */
    long changes() {
        return changes;
    }

    void add(ByteBuffer batch) {
        new RecordBatch(batch).forEachStored(0, (delta, record) -> {
            try {
                add(RegistryRecord.parseFrom(Objects.requireNonNull(record.value())));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException("a record of the schema registry is damaged", e);
            }
        });
    }

    private void add(RegistryRecord row) {
        changes++;
        switch (row.getRowCase()) {
            case SCHEMA -> schemas.put(row.getSchema().getId(), row.getSchema());
            case VERSION ->
                subjects.computeIfAbsent(row.getVersion().getSubject(), name -> new TreeMap<>())
                        .put(row.getVersion().getVersion(), row.getVersion());
            case SETTINGS -> settings.put(row.getSettings().getSubject(), row.getSettings());
            case ROW_NOT_SET ->
                throw new IllegalArgumentException("use a newer holdfast command: it cannot read this schema registry");
        }
    }

    /** Moves the versions and settings of subjects, all at once. They replace those that had the new names. */
    void rename(Map<String, String> newNames) {
        List<RegistryRecord> moved = new ArrayList<>();
        newNames.forEach((old, name) -> {
            for (SchemaVersionRow version : versions(old).values()) {
                moved.add(RegistryRecord.newBuilder()
                        .setVersion(version.toBuilder().setSubject(name))
                        .build());
            }
            SchemaSettingsRow own = settings.remove(old);
            if (own != null) {
                moved.add(RegistryRecord.newBuilder()
                        .setSettings(own.toBuilder().setSubject(name))
                        .build());
            }
            subjects.remove(old);
        });
        newNames.values().forEach(subjects::remove);
        newNames.values().forEach(settings::remove);
        moved.forEach(this::add);
    }

    /** By number, with the permanently deleted ones, whose id is 0. */
    NavigableMap<Integer, SchemaVersionRow> versions(String subject) {
        return subjects.getOrDefault(subject, Collections.emptyNavigableMap());
    }

    /** Its id is 0 if there is none. */
    SchemaVersionRow version(String subject, int number) {
        return versions(subject).getOrDefault(number, SchemaVersionRow.getDefaultInstance());
    }

    /** It has no definition if there is none. */
    SchemaRow schema(int id) {
        return schemas.getOrDefault(id, SchemaRow.getDefaultInstance());
    }
}
