package io.holdfast.client;

/** The language of a schema. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    /** JSON Schema. */
    JSON
}
