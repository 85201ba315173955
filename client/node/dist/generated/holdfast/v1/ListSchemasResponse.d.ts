import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SchemaVersion as _holdfast_v1_SchemaVersion, SchemaVersion__Output as _holdfast_v1_SchemaVersion__Output } from '../../holdfast/v1/SchemaVersion';
export interface ListSchemasResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'schemas'?: (_holdfast_v1_SchemaVersion)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
}
export interface ListSchemasResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'schemas': (_holdfast_v1_SchemaVersion__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
}
