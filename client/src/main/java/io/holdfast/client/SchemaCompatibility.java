package io.holdfast.client;

/** What a new version of a subject must satisfy. A transitive level compares it with all versions, the others with the latest one. */
public enum SchemaCompatibility {
    NONE,
    /** The new version reads old records. The default. */
    BACKWARD,
    BACKWARD_TRANSITIVE,
    /** The old version reads new records. */
    FORWARD,
    FORWARD_TRANSITIVE,
    /** Backward and forward. */
    FULL,
    FULL_TRANSITIVE
}
