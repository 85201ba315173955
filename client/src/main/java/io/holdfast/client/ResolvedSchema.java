package io.holdfast.client;

import java.util.Map;

/**
 * A schema with all that a parser needs.
 *
 * @param references the names and texts of direct and indirect references, each after those that it uses
 */
public record ResolvedSchema(SchemaVersion schema, Map<String, String> references) {}
