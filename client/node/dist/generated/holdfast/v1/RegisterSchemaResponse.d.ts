import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaVersion as _holdfast_v1_SchemaVersion, SchemaVersion__Output as _holdfast_v1_SchemaVersion__Output } from '../../holdfast/v1/SchemaVersion';
export interface RegisterSchemaResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'schema'?: (_holdfast_v1_SchemaVersion | null);
    /**
     * False: the subject had this schema.
     */
    'created'?: (boolean);
}
export interface RegisterSchemaResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'schema': (_holdfast_v1_SchemaVersion__Output | null);
    /**
     * False: the subject had this schema.
     */
    'created': (boolean);
}
