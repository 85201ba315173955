package io.holdfast.node.schema.format;

/** The limits of all formats. */
public final class SchemaLimits {
    /** Of one text in UTF-8. */
    public static final int TEXT_BYTES_MAX = 512 * 1024;
    /** Of a text and all that it refers to, directly or not. */
    public static final int RESOLVED_BYTES_MAX = 4 * 1024 * 1024;
    /** Direct and indirect ones. */
    public static final int REFERENCES_MAX = 256;
    /** Levels of nesting in a schema or a record. */
    public static final int DEPTH_MAX = 200;
    /** Of the JSON of one record. A few bytes of Avro can stand for any number of items. */
    public static final int DECODED_CHARS_MAX = 16 * 1024 * 1024;
    /** Of one {@link SchemaWalk}. A step is a visit of one type or value. */
    public static final int STEPS_MAX = 5_000_000;
    /** A comparison ends when it has found so many. */
    public static final int INCOMPATIBILITIES_MAX = 20;

    private SchemaLimits() {}
}
