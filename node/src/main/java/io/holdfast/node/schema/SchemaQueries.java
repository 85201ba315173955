package io.holdfast.node.schema;

import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.v1.CheckSchemaRequest;
import io.holdfast.v1.CheckSchemaResponse;
import io.holdfast.v1.GetSchemaRequest;
import io.holdfast.v1.GetSchemaResponse;
import io.holdfast.v1.LookUpSchemaRequest;
import io.holdfast.v1.LookUpSchemaResponse;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaError;

/** Answers the requests for one schema. */
final class SchemaQueries {
    private SchemaQueries() {}

    static GetSchemaResponse get(SchemaScope scope, GetSchemaRequest request) {
        SchemaVersionRow version = find(scope, request);
        GetSchemaResponse.Builder response = GetSchemaResponse.newBuilder()
                .setSchema(scope.show(version, request.getView()))
                .setHighestId(scope.table().highestId());
        if (request.getResolveReferences()) {
            scope.readableReferences(scope.table().schema(version.getId()))
                    .forEach((name, text) -> response.addResolvedReferencesBuilder()
                            .setName(name)
                            .setText(text));
        }
        return response.build();
    }

    private static SchemaVersionRow find(SchemaScope scope, GetSchemaRequest request) {
        String subject = request.getSubject();
        if (request.getId() == 0) {
            scope.rights().checkNamed(subject);
            return scope.table().version(new VersionKey(subject, request.getVersion()), request.getIncludeDeleted());
        }
        // Deserializers name the subject of the topic that they read, also for dead letters and other copied records.
        SchemaVersionRow preferred = scope.table().versionWithId(subject, request.getId());
        return preferred != null && scope.rights().mayRead(subject)
                ? preferred
                : scope.readableVersion(request.getId());
    }

    static LookUpSchemaResponse lookUp(SchemaScope scope, LookUpSchemaRequest request) {
        String subject = request.getSubject();
        scope.rights().checkNamed(subject);
        scope.table().checkExists(subject, request.getIncludeDeleted());
        SchemaVersionRow version = scope.versionOf(
                        subject, scope.draft(subject, request.getDefinition(), request.getNormalize()))
                .filter(row -> request.getIncludeDeleted() || !row.getDeleted())
                .orElseThrow(() -> SchemaRefusals.of(
                        SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND,
                        "register the schema: it was not found in subject '" + subject + "'"));
        return LookUpSchemaResponse.newBuilder()
                .setSchema(scope.show(version, request.getView()))
                .build();
    }

    static CheckSchemaResponse check(SchemaScope scope, CheckSchemaRequest request) {
        String subject = request.getSubject();
        scope.rights().checkNamed(subject);
        VersionKey key = new VersionKey(subject, request.getVersion());
        SchemaVersionRow version = scope.table().findVersion(key, false);
        if (version == null && key.version() != 0) {
            throw SchemaRefusals.noVersion(key);
        }
        SchemaScope.Draft draft = scope.draft(subject, request.getDefinition(), false);
        if (scope.versionOf(subject, draft).map(SchemaVersionRow::getDeleted).orElse(true)) {
            scope.checkNew(draft);
        }
        SchemaCompatibility level = scope.table().effective(subject).getCompatibility();
        CompatibilityRule rule =
                request.getAsReader() ? CompatibilityRule.of(level).forReader() : CompatibilityRule.of(level);
        return CheckSchemaResponse.newBuilder()
                .setCompatibility(level)
                .addAllIncompatibilities(
                        request.hasVersion() && version != null
                                ? rule.problems(scope, draft, version)
                                : rule.problemsInSubject(scope, draft, subject))
                .build();
    }
}
