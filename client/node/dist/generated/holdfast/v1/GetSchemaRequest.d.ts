import type { SchemaView as _holdfast_v1_SchemaView, SchemaView__Output as _holdfast_v1_SchemaView__Output } from '../../holdfast/v1/SchemaView';
export interface GetSchemaRequest {
    /**
     * Returns a version that has this id, also a softly deleted one. 0: by subject and version.
     */
    'id'?: (number);
    /**
     * With an id, it only says which version to prefer.
     */
    'subject'?: (string);
    /**
     * 0: the latest.
     */
    'version'?: (number);
    'includeDeleted'?: (boolean);
    'view'?: (_holdfast_v1_SchemaView);
    /**
     * Fills `resolved_references`.
     */
    'resolveReferences'?: (boolean);
}
export interface GetSchemaRequest__Output {
    /**
     * Returns a version that has this id, also a softly deleted one. 0: by subject and version.
     */
    'id': (number);
    /**
     * With an id, it only says which version to prefer.
     */
    'subject': (string);
    /**
     * 0: the latest.
     */
    'version': (number);
    'includeDeleted': (boolean);
    'view': (_holdfast_v1_SchemaView__Output);
    /**
     * Fills `resolved_references`.
     */
    'resolveReferences': (boolean);
}
