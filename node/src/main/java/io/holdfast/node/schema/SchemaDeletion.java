package io.holdfast.node.schema;

import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.v1.DeleteSchemasRequest;
import io.holdfast.v1.DeleteSchemasResponse;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides about deletions of versions. */
final class SchemaDeletion {
    private SchemaDeletion() {}

    static SchemaChange<DeleteSchemasResponse> decide(SchemaTable table, DeleteSchemasRequest request) {
        String subject = request.getSubject();
        boolean isPermanent = request.getPermanent();
        table.checkExists(subject, true);
        SchemaSettingRules.checkWritable(subject, table.effective(subject));
        List<SchemaVersionRow> versions = request.hasVersion()
                ? List.of(one(table, new VersionKey(subject, request.getVersion()), isPermanent))
                : all(table, subject, isPermanent);
        checkUnreferenced(table, Set.copyOf(versions), isPermanent);
        List<RegistryRecord> records = new ArrayList<>(
                isPermanent
                        ? removals(table, versions)
                        : versions.stream()
                                .map(row -> RegistryRecords.of(
                                        row.toBuilder().setDeleted(true).build()))
                                .toList());
        if (isPermanent
                && !request.hasVersion()
                && !table.settings(subject).equals(SchemaSettings.getDefaultInstance())) {
            records.add(RegistryRecords.of(subject, SchemaSettings.getDefaultInstance()));
        }
        return new SchemaChange<>(
                records,
                DeleteSchemasResponse.newBuilder()
                        .addAllVersions(versions.stream()
                                .map(SchemaVersionRow::getVersion)
                                .sorted()
                                .toList())
                        .build());
    }

    private static SchemaVersionRow one(SchemaTable table, VersionKey key, boolean isPermanent) {
        SchemaVersionRow row = table.version(key, true);
        if (isPermanent && !row.getDeleted()) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_VERSION_NOT_SOFT_DELETED,
                    "delete it softly first: " + key + " is not deleted");
        }
        if (!isPermanent && row.getDeleted()) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_VERSION_SOFT_DELETED,
                    "delete it permanently, or leave it: " + key + " is softly deleted");
        }
        return row;
    }

    private static List<SchemaVersionRow> all(SchemaTable table, String subject, boolean isPermanent) {
        List<SchemaVersionRow> all = table.versions(subject);
        List<SchemaVersionRow> live =
                all.stream().filter(row -> !row.getDeleted()).toList();
        if (isPermanent && !live.isEmpty()) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_SUBJECT_NOT_SOFT_DELETED,
                    "delete it softly first: subject '" + subject + "' is not deleted");
        }
        if (!isPermanent && live.isEmpty()) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_SUBJECT_SOFT_DELETED,
                    "delete it permanently, or leave it: subject '" + subject + "' is softly deleted");
        }
        return isPermanent ? all : live;
    }

    /** A softly deleted schema is still readable. If its reference were removed, a new version with that number would change its meaning. */
    private static void checkUnreferenced(SchemaTable table, Set<SchemaVersionRow> versions, boolean isPermanent) {
        for (SchemaVersionRow version : versions) {
            for (SchemaVersionRow referrer : table.referrers(VersionKey.of(version))) {
                if ((isPermanent || !referrer.getDeleted()) && !versions.contains(referrer)) {
                    throw SchemaRefusals.of(
                            SchemaError.SCHEMA_ERROR_REFERENCE_EXISTS,
                            "first delete the versions with id " + referrer.getId()
                                    + (isPermanent ? " permanently" : "") + ": they have a reference to "
                                    + VersionKey.of(version));
                }
            }
        }
    }

    /** The text of a schema goes with its last version. Its id and fingerprint stay. */
    private static List<RegistryRecord> removals(SchemaTable table, List<SchemaVersionRow> versions) {
        List<RegistryRecord> records = new ArrayList<>();
        Set<SchemaVersionRow> removed = new HashSet<>();
        for (SchemaVersionRow version : versions) {
            removed.add(version);
            records.add(RegistryRecords.of(version.toBuilder().clearId().build()));
            SchemaRow schema = table.findSchema(version.getId());
            if (schema != null
                    && table.versionsAfter(VersionKey.startOf(""), version.getId())
                            .allMatch(removed::contains)) {
                records.add(RegistryRecords.of(schema.toBuilder()
                        .clearDefinition()
                        .clearReferenceIds()
                        .clearNormalFingerprint()
                        .build()));
            }
        }
        return records;
    }
}
