package io.holdfast.client;

import java.util.List;

/** The text of a schema, and the schemas that it uses. */
public record SchemaDefinition(SchemaFormat format, String text, List<SchemaReference> references) {
    public SchemaDefinition {
        references = List.copyOf(references);
    }

    public static SchemaDefinition of(SchemaFormat format, String text) {
        return new SchemaDefinition(format, text, List.of());
    }
}
