package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * Settings of the schema registry or of a subject. Null means that a value is not set.
 *
 * @param normalize whether to sort the parts of each schema whose order has no meaning
 */
public record SchemaSettings(
        @Nullable SchemaCompatibility compatibility,
        @Nullable Boolean normalize,
        @Nullable SchemaMode mode) {
    public static SchemaSettings of(SchemaCompatibility compatibility) {
        return new SchemaSettings(compatibility, null, null);
    }

    public static SchemaSettings of(SchemaMode mode) {
        return new SchemaSettings(null, null, mode);
    }
}
