import type { SchemaDefinition as _holdfast_v1_SchemaDefinition, SchemaDefinition__Output as _holdfast_v1_SchemaDefinition__Output } from '../../holdfast/v1/SchemaDefinition';
import type { SchemaView as _holdfast_v1_SchemaView, SchemaView__Output as _holdfast_v1_SchemaView__Output } from '../../holdfast/v1/SchemaView';
export interface LookUpSchemaRequest {
    'subject'?: (string);
    'definition'?: (_holdfast_v1_SchemaDefinition | null);
    'normalize'?: (boolean);
    'includeDeleted'?: (boolean);
    'view'?: (_holdfast_v1_SchemaView);
}
export interface LookUpSchemaRequest__Output {
    'subject': (string);
    'definition': (_holdfast_v1_SchemaDefinition__Output | null);
    'normalize': (boolean);
    'includeDeleted': (boolean);
    'view': (_holdfast_v1_SchemaView__Output);
}
