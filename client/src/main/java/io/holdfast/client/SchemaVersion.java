package io.holdfast.client;

/**
 * A version of a subject of the schema registry.
 *
 * @param version from 1
 * @param id what records carry. Equal schemas have the same id in all subjects
 * @param isDeleted softly: the schema is still readable by its id
 */
public record SchemaVersion(String subject, int version, int id, SchemaDefinition definition, boolean isDeleted) {}
