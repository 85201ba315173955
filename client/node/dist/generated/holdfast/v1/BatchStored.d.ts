import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { PublishResult as _holdfast_v1_PublishResult, PublishResult__Output as _holdfast_v1_PublishResult__Output } from '../../holdfast/v1/PublishResult';
import type { Long } from '@grpc/proto-loader';
export interface BatchStored {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * Offset of the first record that this request has stored.
     */
    'firstOffset'?: (number | string | Long);
    'recordCount'?: (number);
    'appendTime'?: (_google_protobuf_Timestamp | null);
    'duplicate'?: (boolean);
    /**
     * The batch is a duplicate, and so old that its offset is no longer known.
     */
    'offsetUnknown'?: (boolean);
    /**
     * An earlier batch had stored this many of the first records. first_offset is
     * that of the record after them.
     */
    'alreadyStored'?: (number);
    /**
     * One per record, instead of first_offset, if the records do not follow each
     * other in the log: some are scheduled, or duplicates by message id.
     */
    'results'?: (_holdfast_v1_PublishResult)[];
    /**
     * The timestamp that the records got, if the topic has stamp_append_time.
     */
    'recordTimestamp'?: (_google_protobuf_Timestamp | null);
}
export interface BatchStored__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * Offset of the first record that this request has stored.
     */
    'firstOffset': (number);
    'recordCount': (number);
    'appendTime': (_google_protobuf_Timestamp__Output | null);
    'duplicate': (boolean);
    /**
     * The batch is a duplicate, and so old that its offset is no longer known.
     */
    'offsetUnknown': (boolean);
    /**
     * An earlier batch had stored this many of the first records. first_offset is
     * that of the record after them.
     */
    'alreadyStored': (number);
    /**
     * One per record, instead of first_offset, if the records do not follow each
     * other in the log: some are scheduled, or duplicates by message id.
     */
    'results': (_holdfast_v1_PublishResult__Output)[];
    /**
     * The timestamp that the records got, if the topic has stamp_append_time.
     */
    'recordTimestamp': (_google_protobuf_Timestamp__Output | null);
}
