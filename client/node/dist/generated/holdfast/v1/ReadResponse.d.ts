import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { StoredRecord as _holdfast_v1_StoredRecord, StoredRecord__Output as _holdfast_v1_StoredRecord__Output } from '../../holdfast/v1/StoredRecord';
import type { Long } from '@grpc/proto-loader';
export interface ReadResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'records'?: (_holdfast_v1_StoredRecord)[];
    'batches'?: (Buffer | Uint8Array | string);
    /**
     * Where to read next. It also moves past records that were aborted or compacted,
     * even if the response has no records.
     */
    'nextOffset'?: (number | string | Long);
    /**
     * The first offset that this reader cannot read yet on the replica that answered.
     * Without `uncommitted`, an open transaction keeps it from rising.
     */
    'highWatermark'?: (number | string | Long);
    /**
     * The first offset that is still stored.
     */
    'logStartOffset'?: (number | string | Long);
    /**
     * Append times of `batches`, one each, in milliseconds since 1970.
     */
    'batchAppendTimesMs'?: (number | string | Long)[];
}
export interface ReadResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'records': (_holdfast_v1_StoredRecord__Output)[];
    'batches': (Buffer);
    /**
     * Where to read next. It also moves past records that were aborted or compacted,
     * even if the response has no records.
     */
    'nextOffset': (number);
    /**
     * The first offset that this reader cannot read yet on the replica that answered.
     * Without `uncommitted`, an open transaction keeps it from rising.
     */
    'highWatermark': (number);
    /**
     * The first offset that is still stored.
     */
    'logStartOffset': (number);
    /**
     * Append times of `batches`, one each, in milliseconds since 1970.
     */
    'batchAppendTimesMs': (number)[];
}
