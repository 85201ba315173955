import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
export interface ScheduledRecord {
    'scheduleId'?: (string);
    'partition'?: (number);
    /**
     * Of a prepared record: 9999-12-31T23:59:59Z.
     */
    'deliverAt'?: (_google_protobuf_Timestamp | null);
    /**
     * With all stored headers.
     */
    'record'?: (_holdfast_v1_Record | null);
    /**
     * The producer group. This field and the next two are set only for a prepared record.
     */
    'preparedBy'?: (string);
    'prepareTime'?: (_google_protobuf_Timestamp | null);
    'messageId'?: (string);
}
export interface ScheduledRecord__Output {
    'scheduleId': (string);
    'partition': (number);
    /**
     * Of a prepared record: 9999-12-31T23:59:59Z.
     */
    'deliverAt': (_google_protobuf_Timestamp__Output | null);
    /**
     * With all stored headers.
     */
    'record': (_holdfast_v1_Record__Output | null);
    /**
     * The producer group. This field and the next two are set only for a prepared record.
     */
    'preparedBy': (string);
    'prepareTime': (_google_protobuf_Timestamp__Output | null);
    'messageId': (string);
}
