import type { SchemaDefinition as _holdfast_v1_SchemaDefinition, SchemaDefinition__Output as _holdfast_v1_SchemaDefinition__Output } from '../../holdfast/v1/SchemaDefinition';
export interface SchemaVersion {
    'subject'?: (string);
    /**
     * From 1.
     */
    'version'?: (number);
    'id'?: (number);
    'definition'?: (_holdfast_v1_SchemaDefinition | null);
    /**
     * Softly deleted: its schema is still readable by id.
     */
    'deleted'?: (boolean);
}
export interface SchemaVersion__Output {
    'subject': (string);
    /**
     * From 1.
     */
    'version': (number);
    'id': (number);
    'definition': (_holdfast_v1_SchemaDefinition__Output | null);
    /**
     * Softly deleted: its schema is still readable by id.
     */
    'deleted': (boolean);
}
