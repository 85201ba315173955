package io.holdfast.node.schema;

import com.google.common.base.CharMatcher;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.Truncation;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SchemaError;
import java.util.HashMap;
import java.util.Map;

/** Creates the refusals of the registry's rules. */
final class SchemaRefusals {
    /** Messages quote schemas, and must fit the headers of gRPC. */
    private static final int ASCII_CHARS_MAX = 1_500;

    private static final int OTHER_CHARS_MAX = 500;

    private SchemaRefusals() {}

    static Refusal of(SchemaError error, String message) {
        ErrorReason reason = switch (error) {
            case SCHEMA_ERROR_SUBJECT_NOT_FOUND,
                    SCHEMA_ERROR_VERSION_NOT_FOUND,
                    SCHEMA_ERROR_SCHEMA_NOT_FOUND,
                    SCHEMA_ERROR_SUBJECT_SOFT_DELETED,
                    SCHEMA_ERROR_VERSION_SOFT_DELETED -> ErrorReason.ERROR_REASON_SCHEMA_NOT_FOUND;
            case SCHEMA_ERROR_INVALID_SCHEMA, SCHEMA_ERROR_INVALID_SUBJECT, SCHEMA_ERROR_TOO_LARGE ->
                ErrorReason.ERROR_REASON_INVALID_REQUEST;
            default -> ErrorReason.ERROR_REASON_SCHEMA_CONFLICT;
        };
        return Refusal.of(reason, shortened(message), Map.of("schema_error", Integer.toString(error.getNumber())));
    }

    static String shortened(String message) {
        return Truncation.abbreviate(
                message, CharMatcher.ascii().matchesAllOf(message) ? ASCII_CHARS_MAX : OTHER_CHARS_MAX);
    }

    static Refusal invalid(String why) {
        return of(SchemaError.SCHEMA_ERROR_INVALID_SCHEMA, "correct the schema: " + why);
    }

    static Refusal notPermitted(String message) {
        return of(SchemaError.SCHEMA_ERROR_NOT_PERMITTED, message);
    }

    static Refusal noSubject(String subject) {
        return of(
                SchemaError.SCHEMA_ERROR_SUBJECT_NOT_FOUND,
                "register a schema, or correct the name: subject '" + subject + "' was not found");
    }

    static Refusal noVersion(VersionKey key) {
        return of(SchemaError.SCHEMA_ERROR_VERSION_NOT_FOUND, "choose another version: " + key + " was not found");
    }

    static Refusal removedId(int id) {
        Refusal missing = noId(id);
        Map<String, String> facts = new HashMap<>(missing.facts());
        facts.put("schema_removed", "true");
        return Refusal.of(missing.reason(), missing.message(), facts);
    }

    static Refusal noId(int id) {
        return of(
                SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND,
                "import the schema, or correct the id: schema " + id + " was not found");
    }
}
