package io.holdfast.client;

/** Which changes the schema registry, or one of its subjects, accepts. */
public enum SchemaMode {
    /** The default. */
    READWRITE,
    /** Only the mode can change. */
    READONLY,
    /** New versions come only from {@link SchemaAdmin#importVersion}. */
    IMPORT
}
