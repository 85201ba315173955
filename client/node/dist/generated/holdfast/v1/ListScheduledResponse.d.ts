import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { ScheduledRecord as _holdfast_v1_ScheduledRecord, ScheduledRecord__Output as _holdfast_v1_ScheduledRecord__Output } from '../../holdfast/v1/ScheduledRecord';
import type { Long } from '@grpc/proto-loader';
export interface ListScheduledResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'records'?: (_holdfast_v1_ScheduledRecord)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
    /**
     * Of all records that the partitions keep, whatever `kind` is.
     */
    'totalRecords'?: (number | string | Long);
    'totalBytes'?: (number | string | Long);
    /**
     * So many of total_records are prepared.
     */
    'totalPrepared'?: (number | string | Long);
}
export interface ListScheduledResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'records': (_holdfast_v1_ScheduledRecord__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
    /**
     * Of all records that the partitions keep, whatever `kind` is.
     */
    'totalRecords': (number);
    'totalBytes': (number);
    /**
     * So many of total_records are prepared.
     */
    'totalPrepared': (number);
}
