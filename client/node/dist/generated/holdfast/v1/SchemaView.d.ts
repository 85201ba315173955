/**
 * The form of the text of a schema in a response.
 */
export declare const SchemaView: {
    /**
     * As it is stored.
     */
    readonly SCHEMA_VIEW_UNSPECIFIED: "SCHEMA_VIEW_UNSPECIFIED";
    readonly SCHEMA_VIEW_INDENTED: "SCHEMA_VIEW_INDENTED";
    /**
     * For Protobuf, a FileDescriptorProto in Base64. Other formats: as stored.
     */
    readonly SCHEMA_VIEW_SERIALIZED: "SCHEMA_VIEW_SERIALIZED";
    /**
     * Empty.
     */
    readonly SCHEMA_VIEW_NO_TEXT: "SCHEMA_VIEW_NO_TEXT";
    /**
     * For an Avro record, a schema without references that reads a whole value: its first
     * field takes the zero byte and the id. Empty for other schemas.
     */
    readonly SCHEMA_VIEW_FRAMED: "SCHEMA_VIEW_FRAMED";
};
/**
 * The form of the text of a schema in a response.
 */
export type SchemaView = 
/**
 * As it is stored.
 */
'SCHEMA_VIEW_UNSPECIFIED' | 0 | 'SCHEMA_VIEW_INDENTED' | 1
/**
 * For Protobuf, a FileDescriptorProto in Base64. Other formats: as stored.
 */
 | 'SCHEMA_VIEW_SERIALIZED' | 2
/**
 * Empty.
 */
 | 'SCHEMA_VIEW_NO_TEXT' | 3
/**
 * For an Avro record, a schema without references that reads a whole value: its first
 * field takes the zero byte and the id. Empty for other schemas.
 */
 | 'SCHEMA_VIEW_FRAMED' | 4;
/**
 * The form of the text of a schema in a response.
 */
export type SchemaView__Output = typeof SchemaView[keyof typeof SchemaView];
