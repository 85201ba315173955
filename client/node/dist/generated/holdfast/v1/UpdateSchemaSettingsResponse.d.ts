import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaSettings as _holdfast_v1_SchemaSettings, SchemaSettings__Output as _holdfast_v1_SchemaSettings__Output } from '../../holdfast/v1/SchemaSettings';
export interface UpdateSchemaSettingsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * As in GetSchemaSettingsResponse.
     */
    'settings'?: (_holdfast_v1_SchemaSettings | null);
    'effective'?: (_holdfast_v1_SchemaSettings | null);
    /**
     * `settings` before this request.
     */
    'previous'?: (_holdfast_v1_SchemaSettings | null);
}
export interface UpdateSchemaSettingsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * As in GetSchemaSettingsResponse.
     */
    'settings': (_holdfast_v1_SchemaSettings__Output | null);
    'effective': (_holdfast_v1_SchemaSettings__Output | null);
    /**
     * `settings` before this request.
     */
    'previous': (_holdfast_v1_SchemaSettings__Output | null);
}
