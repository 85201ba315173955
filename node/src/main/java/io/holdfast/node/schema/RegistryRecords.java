package io.holdfast.node.schema;

import com.google.common.base.CharMatcher;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaSettingsRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.record.SchemaSubjectNames;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Record;
import io.holdfast.v1.SchemaDefinition;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.StoredRecord;

/** The records of the registry's topic. See docs/formats/schemas.md. */
final class RegistryRecords {
    /** Estimates for the objects of a row or reference, with its entries in the indexes of {@link SchemaTable}. */
    private static final int SCHEMA_BYTES = 520;

    private static final int ENTRY_BYTES = 350;
    private static final int REMOVED_SCHEMA_BYTES = 200;
    private static final int USER_BYTES = 90;

    private RegistryRecords() {}

    static RegistryRecord of(SchemaRow schema) {
        return RegistryRecord.newBuilder().setSchema(schema).build();
    }

    static RegistryRecord of(SchemaVersionRow version) {
        return RegistryRecord.newBuilder().setVersion(version).build();
    }

    static RegistryRecord of(String subject, SchemaSettings settings) {
        return RegistryRecord.newBuilder()
                .setSettings(SchemaSettingsRow.newBuilder().setSubject(subject).setSettings(settings))
                .build();
    }

    static Record encode(RegistryRecord record) {
        String key = switch (record.getRowCase()) {
            case SCHEMA -> "schema/" + record.getSchema().getId();
            case VERSION ->
                "version/" + record.getVersion().getVersion() + "/"
                        + record.getVersion().getSubject();
            case SETTINGS -> "settings/" + record.getSettings().getSubject();
            case ROW_NOT_SET -> throw new IllegalArgumentException("a record without a row");
        };
        return Record.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(record.toByteString())
                .build();
    }

    /** Skipping a record that it cannot read could give an id a second meaning, so it refuses. */
    static RegistryRecord decode(StoredRecord stored) {
        try {
            RegistryRecord record = RegistryRecord.parseFrom(stored.getRecord().getValue());
            if (record.getRowCase() == RegistryRecord.RowCase.ROW_NOT_SET) {
                throw unreadable(stored);
            }
            return record;
        } catch (InvalidProtocolBufferException e) {
            throw unreadable(stored);
        }
    }

    private static Refusal unreadable(StoredRecord stored) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_DATA_DAMAGED,
                "upgrade this node, or restore the registry: the node cannot read offset " + stored.getOffset()
                        + " of topic '" + SchemaTopic.NAME + "'");
    }

    /** What a node keeps in the heap for a record. */
    static long heapBytes(RegistryRecord record) {
        return isRemoval(record) ? 0 : rowBytes(record) + (record.getUser() == 0 ? 0 : USER_BYTES);
    }

    private static long rowBytes(RegistryRecord record) {
        if (record.hasSchema() && !record.getSchema().hasDefinition()) {
            return REMOVED_SCHEMA_BYTES;
        }
        if (record.hasSchema()) {
            SchemaDefinition definition = record.getSchema().getDefinition();
            long bytesPerChar = CharMatcher.ascii().matchesAllOf(definition.getText()) ? 1 : 2;
            return SCHEMA_BYTES
                    + bytesPerChar * definition.getSerializedSize()
                    + (long) ENTRY_BYTES * definition.getReferencesCount();
        }
        String subject = record.hasVersion()
                ? record.getVersion().getSubject()
                : record.getSettings().getSubject();
        return ENTRY_BYTES + 2L * subject.length();
    }

    /** Whether a node keeps nothing of the row. The number of a removed version stays used if records name it. */
    static boolean isRemoval(RegistryRecord record) {
        return record.hasVersion()
                ? record.getVersion().getId() == 0
                        && !SchemaSubjectNames.isOwned(record.getVersion().getSubject())
                : record.hasSettings()
                        && record.getSettings().getSettings().equals(SchemaSettings.getDefaultInstance());
    }
}
