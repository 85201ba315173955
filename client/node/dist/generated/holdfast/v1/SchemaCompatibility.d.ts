/**
 * What a new version must satisfy. A transitive level compares it with all versions that
 * are not deleted, the other levels with the latest one.
 */
export declare const SchemaCompatibility: {
    readonly SCHEMA_COMPATIBILITY_UNSPECIFIED: "SCHEMA_COMPATIBILITY_UNSPECIFIED";
    readonly SCHEMA_COMPATIBILITY_NONE: "SCHEMA_COMPATIBILITY_NONE";
    /**
     * The new version reads old data. The default.
     */
    readonly SCHEMA_COMPATIBILITY_BACKWARD: "SCHEMA_COMPATIBILITY_BACKWARD";
    readonly SCHEMA_COMPATIBILITY_BACKWARD_TRANSITIVE: "SCHEMA_COMPATIBILITY_BACKWARD_TRANSITIVE";
    /**
     * The old version reads new data.
     */
    readonly SCHEMA_COMPATIBILITY_FORWARD: "SCHEMA_COMPATIBILITY_FORWARD";
    readonly SCHEMA_COMPATIBILITY_FORWARD_TRANSITIVE: "SCHEMA_COMPATIBILITY_FORWARD_TRANSITIVE";
    /**
     * Both.
     */
    readonly SCHEMA_COMPATIBILITY_FULL: "SCHEMA_COMPATIBILITY_FULL";
    readonly SCHEMA_COMPATIBILITY_FULL_TRANSITIVE: "SCHEMA_COMPATIBILITY_FULL_TRANSITIVE";
};
/**
 * What a new version must satisfy. A transitive level compares it with all versions that
 * are not deleted, the other levels with the latest one.
 */
export type SchemaCompatibility = 'SCHEMA_COMPATIBILITY_UNSPECIFIED' | 0 | 'SCHEMA_COMPATIBILITY_NONE' | 1
/**
 * The new version reads old data. The default.
 */
 | 'SCHEMA_COMPATIBILITY_BACKWARD' | 2 | 'SCHEMA_COMPATIBILITY_BACKWARD_TRANSITIVE' | 3
/**
 * The old version reads new data.
 */
 | 'SCHEMA_COMPATIBILITY_FORWARD' | 4 | 'SCHEMA_COMPATIBILITY_FORWARD_TRANSITIVE' | 5
/**
 * Both.
 */
 | 'SCHEMA_COMPATIBILITY_FULL' | 6 | 'SCHEMA_COMPATIBILITY_FULL_TRANSITIVE' | 7;
/**
 * What a new version must satisfy. A transitive level compares it with all versions that
 * are not deleted, the other levels with the latest one.
 */
export type SchemaCompatibility__Output = typeof SchemaCompatibility[keyof typeof SchemaCompatibility];
