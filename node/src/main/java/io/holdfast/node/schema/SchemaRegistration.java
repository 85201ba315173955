package io.holdfast.node.schema;

import io.holdfast.internal.v1.RegistryRecord;
import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.v1.RegisterSchemaRequest;
import io.holdfast.v1.RegisterSchemaResponse;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaIncompatibility;
import io.holdfast.v1.SchemaMode;
import io.holdfast.v1.SchemaSettings;
import io.holdfast.v1.SchemaView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides about one registration. */
final class SchemaRegistration {
    private final SchemaScope scope;
    private final SchemaTable table;
    private final RegisterSchemaRequest request;
    private final String subject;
    private final SchemaScope.Draft draft;

    private SchemaRegistration(SchemaScope scope, RegisterSchemaRequest request) {
        this.scope = scope;
        this.table = scope.table();
        this.request = request;
        this.subject = request.getSubject();
        // An import keeps a schema as its source has it, whatever the settings are.
        this.draft = request.getId() == 0
                ? scope.draft(subject, request.getDefinition(), request.getNormalize())
                : scope.draft(request.getDefinition(), request.getNormalize());
    }

    static SchemaChange<RegisterSchemaResponse> decide(
            SchemaScope scope, RegisterSchemaRequest request, SchemaIds ids) {
        VersionKey.checkSubject(request.getSubject());
        SchemaRegistration registration = new SchemaRegistration(scope, request);
        // Serializers register at each start, so a schema that exists is found in every mode, and in a mirror.
        return registration.existing().map(registration::unchanged).orElseGet(() -> registration.add(ids));
    }

    private Optional<SchemaVersionRow> existing() {
        int id = request.getId();
        Optional<SchemaVersionRow> found;
        if (request.getVersion() != 0) {
            found = Optional.ofNullable(table.findVersion(new VersionKey(subject, request.getVersion()), id != 0));
        } else {
            found = id == 0 ? scope.versionOf(subject, draft) : Optional.ofNullable(table.versionWithId(subject, id));
            found = found.filter(row -> !row.getDeleted());
        }
        return found.filter(row -> (id == 0 || id == row.getId()) && draft.matches(table.schema(row.getId())));
    }

    private SchemaChange<RegisterSchemaResponse> unchanged(SchemaVersionRow version) {
        return new SchemaChange<>(
                List.of(),
                RegisterSchemaResponse.newBuilder()
                        .setSchema(scope.show(version, SchemaView.SCHEMA_VIEW_UNSPECIFIED))
                        .build());
    }

    private SchemaChange<RegisterSchemaResponse> add(SchemaIds ids) {
        SchemaSettings settings = table.effective(subject);
        SchemaSettingRules.checkWritable(subject, settings);
        boolean imports = settings.getMode() == SchemaMode.SCHEMA_MODE_IMPORT;
        if (imports != (request.getId() != 0)) {
            throw SchemaRefusals.notPermitted(
                    imports
                            ? "send an id, or set the mode READWRITE: subject '" + subject + "' is in the mode IMPORT"
                            : "send no id, or set the mode IMPORT: subject '" + subject + "' is in the mode READWRITE");
        }
        int number = number(imports, ids);
        if (!imports) {
            scope.checkNew(draft);
            checkCompatible(settings.getCompatibility());
        }
        SchemaRow schema = imports ? withImportedId() : withId(ids);
        SchemaVersionRow version = SchemaVersionRow.newBuilder()
                .setSubject(subject)
                .setVersion(number)
                .setId(schema.getId())
                .build();
        List<RegistryRecord> records = new ArrayList<>();
        if (!schema.equals(table.findSchema(schema.getId()))) {
            scope.parse(
                    schema); // the stored text can be longer than the one that was sent, and must be within the limits
            // too
            records.add(RegistryRecords.of(schema));
        }
        records.add(RegistryRecords.of(version));
        return new SchemaChange<>(
                records,
                RegisterSchemaResponse.newBuilder()
                        .setSchema(SchemaScope.message(version, schema.getDefinition()))
                        .setCreated(true)
                        .build());
    }

    private int number(boolean imports, SchemaIds ids) {
        int wanted = request.getVersion();
        if (imports && wanted != 0) {
            VersionKey key = new VersionKey(subject, wanted);
            if (table.findVersion(key, true) != null) {
                throw SchemaRefusals.notPermitted("choose another version: " + key + " has another schema or id");
            }
            return wanted;
        }
        int highest = table.highestVersion(subject);
        long next = wanted == 0 ? ids.nextVersion(table, subject) : highest + 1L;
        if (next > Integer.MAX_VALUE) {
            throw SchemaRefusals.notPermitted("choose another subject: no version is left above " + highest);
        }
        if (wanted != 0 && wanted != next) {
            throw SchemaRefusals.invalid("the next version is " + next + ", not " + wanted);
        }
        return (int) next;
    }

    private void checkCompatible(SchemaCompatibility level) {
        List<SchemaIncompatibility> problems = CompatibilityRule.of(level).problemsInSubject(scope, draft, subject);
        if (!problems.isEmpty()) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_INCOMPATIBLE,
                    "change the schema: it is incompatible with subject '" + subject + "' at the level "
                            + level.name().substring("SCHEMA_COMPATIBILITY_".length()) + ": "
                            + problems.stream()
                                    .map(SchemaIncompatibility::getMessage)
                                    .collect(Collectors.joining("; ")));
        }
    }

    private SchemaRow withId(SchemaIds ids) {
        return table.equivalents(draft.row()).stream()
                .filter(known -> known.getFingerprint().equals(draft.row().getFingerprint()))
                .findFirst()
                .orElseGet(() -> ids.assign(table, draft.row()));
    }

    private SchemaRow withImportedId() {
        SchemaRow.Builder row = draft.row().toBuilder().setId(request.getId());
        SchemaRow old = table.findSchema(request.getId());
        if (old == null) {
            return row.build();
        }
        if (!old.getFingerprint().equals(row.getFingerprint())) {
            throw SchemaRefusals.notPermitted("choose another id: " + old.getId() + " belongs to another schema"
                    + (old.hasDefinition() ? "" : ", which was deleted"));
        }
        return row.setAssignedBy(old.getAssignedBy()).build();
    }
}
