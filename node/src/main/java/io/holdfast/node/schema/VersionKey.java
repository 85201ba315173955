package io.holdfast.node.schema;

import io.holdfast.internal.v1.SchemaVersionRow;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaReference;

/** Names a version. The number 0 is before all versions of its subject, and stands for the latest in requests. */
record VersionKey(String subject, int version) implements Comparable<VersionKey> {
    static final int NAME_CHARS_MAX = 1_024;

    static VersionKey of(SchemaVersionRow row) {
        return new VersionKey(row.getSubject(), row.getVersion());
    }

    static VersionKey of(SchemaReference reference) {
        return new VersionKey(reference.getSubject(), reference.getVersion());
    }

    static VersionKey startOf(String subject) {
        return new VersionKey(subject, 0);
    }

    static VersionKey endOf(String subject) {
        return new VersionKey(subject, Integer.MAX_VALUE);
    }

    static void checkSubject(String subject) {
        if (subject.isEmpty()
                || subject.length() > NAME_CHARS_MAX
                || subject.codePoints()
                        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_INVALID_SUBJECT,
                    "choose a subject of 1 to " + NAME_CHARS_MAX + " characters, without control characters");
        }
        if (subject.startsWith(":.")) {
            throw SchemaRefusals.of(
                    SchemaError.SCHEMA_ERROR_INVALID_SUBJECT,
                    "choose a subject that does not begin with ':.': contexts are not supported");
        }
    }

    @Override
    public int compareTo(VersionKey other) {
        int order = subject.compareTo(other.subject);
        return order != 0 ? order : Integer.compare(version, other.version);
    }

    @Override
    public String toString() {
        return (version == 0 ? "the latest version" : "version " + version) + " of subject '" + subject + "'";
    }
}
