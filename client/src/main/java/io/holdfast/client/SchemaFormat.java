package io.holdfast.client;

/** The language of a schema. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    /** JSON Schema. */
    JSON,
    /** A type of Pulsar, with its definition and properties. */
    PULSAR
}
