package io.holdfast.node.schema.format;

/** What a field takes in JSON, for input that has no types. A field can also take certain texts, such as the symbols of an enum. */
public enum FieldKind {
    /** Any text, also the empty one. */
    TEXT,
    NULL,
    BOOLEAN,
    INTEGER,
    NUMBER,
    /** Text in ISO 8601. */
    DATE,
    /** Text in ISO 8601. */
    TIMESTAMP,
    /** An array or an object. */
    STRUCTURE
}
