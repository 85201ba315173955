package io.holdfast.node.schema;

import io.holdfast.internal.v1.SchemaRow;
import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.ParsedSchema;
import io.holdfast.node.schema.format.SchemaLimits;
import io.holdfast.v1.SchemaCompatibility;
import io.holdfast.v1.SchemaIncompatibility;
import java.util.List;
import java.util.stream.Stream;

/** What a level of compatibility demands of a new version. */
record CompatibilityRule(boolean isBackward, boolean isForward, boolean isTransitive) {

    static CompatibilityRule of(SchemaCompatibility level) {
        return switch (level) {
            case SCHEMA_COMPATIBILITY_NONE -> new CompatibilityRule(false, false, false);
            case SCHEMA_COMPATIBILITY_BACKWARD -> new CompatibilityRule(true, false, false);
            case SCHEMA_COMPATIBILITY_BACKWARD_TRANSITIVE -> new CompatibilityRule(true, false, true);
            case SCHEMA_COMPATIBILITY_FORWARD -> new CompatibilityRule(false, true, false);
            case SCHEMA_COMPATIBILITY_FORWARD_TRANSITIVE -> new CompatibilityRule(false, true, true);
            case SCHEMA_COMPATIBILITY_FULL -> new CompatibilityRule(true, true, false);
            default -> new CompatibilityRule(true, true, true);
        };
    }

    /** For a schema with which no data is written. */
    CompatibilityRule forReader() {
        return new CompatibilityRule(isBackward || isForward, false, isBackward && isTransitive);
    }

    /** Compares with the versions that the level names, the newest first. Stops at the first one that is incompatible. */
    List<SchemaIncompatibility> problemsInSubject(SchemaScope scope, SchemaScope.Draft draft, String subject) {
        Stream<SchemaVersionRow> earlier = isTransitive
                ? scope.table().versions(subject).stream().filter(row -> !row.getDeleted())
                : Stream.ofNullable(scope.table().findVersion(VersionKey.startOf(subject), false));
        return earlier.map(version -> problems(scope, draft, version))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    List<SchemaIncompatibility> problems(SchemaScope scope, SchemaScope.Draft draft, SchemaVersionRow version) {
        if (!isBackward && !isForward) {
            return List.of();
        }
        int number = version.getVersion();
        SchemaRow row = scope.table().schema(version.getId());
        if (row.getDefinition().getFormat() != draft.row().getDefinition().getFormat()) {
            return List.of(problem(
                    number,
                    "the new schema cannot follow version " + number,
                    new Incompatibility("", "it has another format")));
        }
        ParsedSchema old = scope.parseReadable(row);
        Stream.Builder<SchemaIncompatibility> problems = Stream.builder();
        if (isBackward) {
            String what = "the new schema cannot read data of version " + number;
            draft.parsed().problemsReading(old).forEach(one -> problems.add(problem(number, what, one)));
        }
        if (isForward) {
            String what = "version " + number + " cannot read data of the new schema";
            old.problemsReading(draft.parsed()).forEach(one -> problems.add(problem(number, what, one)));
        }
        return problems.build().limit(SchemaLimits.INCOMPATIBILITIES_MAX).toList();
    }

    private static SchemaIncompatibility problem(int version, String what, Incompatibility found) {
        String where = found.field().isEmpty() ? "" : " at field '" + found.field() + "'";
        return SchemaIncompatibility.newBuilder()
                .setVersion(version)
                .setField(SchemaRefusals.shortened(found.field()))
                .setMessage(SchemaRefusals.shortened(what + where + ": " + found.reason()))
                .build();
    }
}
