package io.holdfast.client;

/**
 * A reason why a subject refuses a schema.
 *
 * @param version that the schema was compared with
 * @param field a path of names; empty for the whole schema
 * @param message has the version, the field and the reason
 */
public record SchemaIncompatibility(int version, String field, String message) {}
