import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaSettings as _holdfast_v1_SchemaSettings, SchemaSettings__Output as _holdfast_v1_SchemaSettings__Output } from '../../holdfast/v1/SchemaSettings';
export interface GetSchemaSettingsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * What was set for this subject, or for the registry.
     */
    'settings'?: (_holdfast_v1_SchemaSettings | null);
    /**
     * What applies. It always has a compatibility and a mode.
     */
    'effective'?: (_holdfast_v1_SchemaSettings | null);
}
export interface GetSchemaSettingsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * What was set for this subject, or for the registry.
     */
    'settings': (_holdfast_v1_SchemaSettings__Output | null);
    /**
     * What applies. It always has a compatibility and a mode.
     */
    'effective': (_holdfast_v1_SchemaSettings__Output | null);
}
