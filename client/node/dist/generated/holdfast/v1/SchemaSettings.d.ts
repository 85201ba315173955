import type { SchemaCompatibility as _holdfast_v1_SchemaCompatibility, SchemaCompatibility__Output as _holdfast_v1_SchemaCompatibility__Output } from '../../holdfast/v1/SchemaCompatibility';
import type { SchemaMode as _holdfast_v1_SchemaMode, SchemaMode__Output as _holdfast_v1_SchemaMode__Output } from '../../holdfast/v1/SchemaMode';
/**
 * A field that is not set takes the value of the registry, and then the default.
 */
export interface SchemaSettings {
    'compatibility'?: (_holdfast_v1_SchemaCompatibility);
    /**
     * As if each request had `normalize`.
     */
    'normalize'?: (boolean);
    'mode'?: (_holdfast_v1_SchemaMode);
    '_normalize'?: "normalize";
}
/**
 * A field that is not set takes the value of the registry, and then the default.
 */
export interface SchemaSettings__Output {
    'compatibility': (_holdfast_v1_SchemaCompatibility__Output);
    /**
     * As if each request had `normalize`.
     */
    'normalize'?: (boolean);
    'mode': (_holdfast_v1_SchemaMode__Output);
}
