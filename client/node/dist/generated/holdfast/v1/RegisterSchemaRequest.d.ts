import type { SchemaDefinition as _holdfast_v1_SchemaDefinition, SchemaDefinition__Output as _holdfast_v1_SchemaDefinition__Output } from '../../holdfast/v1/SchemaDefinition';
export interface RegisterSchemaRequest {
    /**
     * At most 1,024 characters.
     */
    'subject'?: (string);
    'definition'?: (_holdfast_v1_SchemaDefinition | null);
    /**
     * Sorts the parts of the schema whose order has no meaning.
     */
    'normalize'?: (boolean);
    /**
     * Required in the mode IMPORT, and refused in other modes. Needs the permission to
     * alter the cluster, because all subjects share the ids.
     */
    'id'?: (number);
    /**
     * 0: the next. Any other version needs the mode IMPORT.
     */
    'version'?: (number);
}
export interface RegisterSchemaRequest__Output {
    /**
     * At most 1,024 characters.
     */
    'subject': (string);
    'definition': (_holdfast_v1_SchemaDefinition__Output | null);
    /**
     * Sorts the parts of the schema whose order has no meaning.
     */
    'normalize': (boolean);
    /**
     * Required in the mode IMPORT, and refused in other modes. Needs the permission to
     * alter the cluster, because all subjects share the ids.
     */
    'id': (number);
    /**
     * 0: the next. Any other version needs the mode IMPORT.
     */
    'version': (number);
}
