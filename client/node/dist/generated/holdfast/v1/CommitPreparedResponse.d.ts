import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Long } from '@grpc/proto-loader';
export interface CommitPreparedResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'partition'?: (number);
    /**
     * If the topic's dedup_window has the message id already, the record is dropped, and
     * this is the offset of the earlier one. Absent if the offset is not known.
     */
    'offset'?: (number | string | Long);
    /**
     * An earlier request has committed the record.
     */
    'repeated'?: (boolean);
    '_offset'?: "offset";
}
export interface CommitPreparedResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'partition': (number);
    /**
     * If the topic's dedup_window has the message id already, the record is dropped, and
     * this is the offset of the earlier one. Absent if the offset is not known.
     */
    'offset'?: (number);
    /**
     * An earlier request has committed the record.
     */
    'repeated': (boolean);
}
