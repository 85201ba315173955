import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaIncompatibility as _holdfast_v1_SchemaIncompatibility, SchemaIncompatibility__Output as _holdfast_v1_SchemaIncompatibility__Output } from '../../holdfast/v1/SchemaIncompatibility';
import type { SchemaCompatibility as _holdfast_v1_SchemaCompatibility, SchemaCompatibility__Output as _holdfast_v1_SchemaCompatibility__Output } from '../../holdfast/v1/SchemaCompatibility';
export interface CheckSchemaResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * Empty: compatible. At most 20.
     */
    'incompatibilities'?: (_holdfast_v1_SchemaIncompatibility)[];
    /**
     * The level of the subject.
     */
    'compatibility'?: (_holdfast_v1_SchemaCompatibility);
}
export interface CheckSchemaResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * Empty: compatible. At most 20.
     */
    'incompatibilities': (_holdfast_v1_SchemaIncompatibility__Output)[];
    /**
     * The level of the subject.
     */
    'compatibility': (_holdfast_v1_SchemaCompatibility__Output);
}
