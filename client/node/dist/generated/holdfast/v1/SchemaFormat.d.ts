export declare const SchemaFormat: {
    /**
     * In a request: Avro.
     */
    readonly SCHEMA_FORMAT_UNSPECIFIED: "SCHEMA_FORMAT_UNSPECIFIED";
    readonly SCHEMA_FORMAT_AVRO: "SCHEMA_FORMAT_AVRO";
    readonly SCHEMA_FORMAT_PROTOBUF: "SCHEMA_FORMAT_PROTOBUF";
    readonly SCHEMA_FORMAT_JSON: "SCHEMA_FORMAT_JSON";
    /**
     * What a client of Pulsar declares: a JSON object with its type, definition and properties.
     */
    readonly SCHEMA_FORMAT_PULSAR: "SCHEMA_FORMAT_PULSAR";
};
export type SchemaFormat = 
/**
 * In a request: Avro.
 */
'SCHEMA_FORMAT_UNSPECIFIED' | 0 | 'SCHEMA_FORMAT_AVRO' | 1 | 'SCHEMA_FORMAT_PROTOBUF' | 2 | 'SCHEMA_FORMAT_JSON' | 3
/**
 * What a client of Pulsar declares: a JSON object with its type, definition and properties.
 */
 | 'SCHEMA_FORMAT_PULSAR' | 4;
export type SchemaFormat__Output = typeof SchemaFormat[keyof typeof SchemaFormat];
