import type { SchemaFormat as _holdfast_v1_SchemaFormat, SchemaFormat__Output as _holdfast_v1_SchemaFormat__Output } from '../../holdfast/v1/SchemaFormat';
/**
 * All fields are empty if the value does not begin with a zero byte and an id.
 */
export interface DecodedValue {
    'id'?: (number);
    /**
     * A version with this id. Empty: there is none that the caller may see.
     */
    'subject'?: (string);
    'version'?: (number);
    'format'?: (_holdfast_v1_SchemaFormat);
    /**
     * On one line.
     */
    'json'?: (string);
    /**
     * Why there is no JSON.
     */
    'error'?: (string);
    /**
     * The call had no room or time left for this value. A call with fewer values may decode it.
     */
    'skipped'?: (boolean);
}
/**
 * All fields are empty if the value does not begin with a zero byte and an id.
 */
export interface DecodedValue__Output {
    'id': (number);
    /**
     * A version with this id. Empty: there is none that the caller may see.
     */
    'subject': (string);
    'version': (number);
    'format': (_holdfast_v1_SchemaFormat__Output);
    /**
     * On one line.
     */
    'json': (string);
    /**
     * Why there is no JSON.
     */
    'error': (string);
    /**
     * The call had no room or time left for this value. A call with fewer values may decode it.
     */
    'skipped': (boolean);
}
