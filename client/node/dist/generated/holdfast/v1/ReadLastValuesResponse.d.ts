import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { StoredRecord as _holdfast_v1_StoredRecord, StoredRecord__Output as _holdfast_v1_StoredRecord__Output } from '../../holdfast/v1/StoredRecord';
import type { Long } from '@grpc/proto-loader';
export interface ReadLastValuesResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * Subjects are compared token by token, and tokens by their bytes in UTF-8.
     */
    'records'?: (_holdfast_v1_StoredRecord)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
    /**
     * The records are the last ones before this offset. It is the same on all pages.
     * Read from it to get each later record.
     */
    'nextOffset'?: (number | string | Long);
}
export interface ReadLastValuesResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * Subjects are compared token by token, and tokens by their bytes in UTF-8.
     */
    'records': (_holdfast_v1_StoredRecord__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
    /**
     * The records are the last ones before this offset. It is the same on all pages.
     * Read from it to get each later record.
     */
    'nextOffset': (number);
}
