export declare const SchemaMode: {
    readonly SCHEMA_MODE_UNSPECIFIED: "SCHEMA_MODE_UNSPECIFIED";
    /**
     * The default.
     */
    readonly SCHEMA_MODE_READWRITE: "SCHEMA_MODE_READWRITE";
    /**
     * Only the mode can change.
     */
    readonly SCHEMA_MODE_READONLY: "SCHEMA_MODE_READONLY";
    /**
     * A registration brings its id, and is not checked for compatibility.
     */
    readonly SCHEMA_MODE_IMPORT: "SCHEMA_MODE_IMPORT";
};
export type SchemaMode = 'SCHEMA_MODE_UNSPECIFIED' | 0
/**
 * The default.
 */
 | 'SCHEMA_MODE_READWRITE' | 1
/**
 * Only the mode can change.
 */
 | 'SCHEMA_MODE_READONLY' | 2
/**
 * A registration brings its id, and is not checked for compatibility.
 */
 | 'SCHEMA_MODE_IMPORT' | 3;
export type SchemaMode__Output = typeof SchemaMode[keyof typeof SchemaMode];
