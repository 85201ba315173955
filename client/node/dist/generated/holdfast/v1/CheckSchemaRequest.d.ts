import type { SchemaDefinition as _holdfast_v1_SchemaDefinition, SchemaDefinition__Output as _holdfast_v1_SchemaDefinition__Output } from '../../holdfast/v1/SchemaDefinition';
export interface CheckSchemaRequest {
    'subject'?: (string);
    'definition'?: (_holdfast_v1_SchemaDefinition | null);
    /**
     * The only version to compare with; 0 is the latest, if there is one. Absent: the
     * versions that a registration compares with.
     */
    'version'?: (number);
    /**
     * The schema only has to read the data of those versions, unless the level is NONE.
     */
    'asReader'?: (boolean);
    '_version'?: "version";
}
export interface CheckSchemaRequest__Output {
    'subject': (string);
    'definition': (_holdfast_v1_SchemaDefinition__Output | null);
    /**
     * The only version to compare with; 0 is the latest, if there is one. Absent: the
     * versions that a registration compares with.
     */
    'version'?: (number);
    /**
     * The schema only has to read the data of those versions, unless the level is NONE.
     */
    'asReader': (boolean);
}
