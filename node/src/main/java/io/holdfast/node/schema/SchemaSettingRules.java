package io.holdfast.node.schema;

import com.google.protobuf.UnknownFieldSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.GetSchemaSettingsResponse;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.UpdateSchemaSettingsRequest;
import io.holdfast.v1.UpdateSchemaSettingsResponse;
import java.util.List;

/** Reads and changes the settings of a subject. The empty subject stands for the registry. */
final class SchemaSettingRules {
    private SchemaSettingRules() {}

    static GetSchemaSettingsResponse get(SchemaTable table, String subject) {
        SchemaSettings own = table.settings(subject);
        return GetSchemaSettingsResponse.newBuilder()
                .setSettings(own)
                .setEffective(table.effective(subject, own))
                .build();
    }

    static SchemaChange<UpdateSchemaSettingsResponse> update(SchemaTable table, UpdateSchemaSettingsRequest request) {
        String subject = request.getSubject();
        if (!subject.isEmpty()) {
            VersionKey.checkSubject(subject);
        }
        SchemaSettings given = request.getSettings();
        if (given.getCompatibility() == SchemaCompatibility.UNRECOGNIZED
                || given.getMode() == SchemaMode.UNRECOGNIZED) {
            throw Refusal.invalid("choose a compatibility and a mode that this version knows");
        }
        SchemaSettings previous = table.settings(subject);
        SchemaSettings before = table.effective(subject, previous);
        SchemaSettings next = changed(previous, request);
        SchemaSettings after = table.effective(subject, next);
        boolean configures = request.getClearConfig() || given.hasNormalize() || given.getCompatibilityValue() != 0;
        if (configures && before.getMode() == after.getMode()) {
            checkWritable(subject, before);
        }
        if (given.getMode() == SchemaMode.SCHEMA_MODE_IMPORT
                && before.getMode() != SchemaMode.SCHEMA_MODE_IMPORT
                && !request.getForce()
                && hasVersions(table, subject)) {
            throw SchemaRefusals.notPermitted(
                    "force the mode IMPORT if you want it: " + name(subject) + " has schemas already");
        }
        return new SchemaChange<>(
                next.equals(previous) ? List.of() : List.of(RegistryRecords.of(subject, next)),
                UpdateSchemaSettingsResponse.newBuilder()
                        .setPrevious(previous)
                        .setSettings(next)
                        .setEffective(after)
                        .build());
    }

    private static SchemaSettings changed(SchemaSettings previous, UpdateSchemaSettingsRequest request) {
        SchemaSettings.Builder next = previous.toBuilder();
        if (request.getClearConfig()) {
            next.clearCompatibility().clearNormalize();
        }
        if (request.getClearMode()) {
            next.clearMode();
        }
        return next.mergeFrom(request.getSettings())
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static boolean hasVersions(SchemaTable table, String subject) {
        VersionKey start = VersionKey.startOf(subject);
        return subject.isEmpty()
                ? table.versionsAfter(start, 0).anyMatch(row -> !row.getDeleted())
                : table.findVersion(start, false) != null;
    }

    static void checkWritable(String subject, SchemaSettings effective) {
        if (effective.getMode() == SchemaMode.SCHEMA_MODE_READONLY) {
            throw SchemaRefusals.notPermitted(
                    "set the mode READWRITE first: " + name(subject) + " is in the mode READONLY");
        }
    }

    private static String name(String subject) {
        return subject.isEmpty() ? "the registry" : "subject '" + subject + "'";
    }
}
