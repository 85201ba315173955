import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
import type { Long } from '@grpc/proto-loader';
export interface StoredRecord {
    'partition'?: (number);
    /**
     * Number of the record in its partition. Offsets rise and are never reused.
     */
    'offset'?: (number | string | Long);
    /**
     * When the leader received the record. Never decreases within a partition.
     *
     * After a leader's clock was ahead, the partition keeps that time until the clocks
     * reach it. Times to live, retention, and the expiry and wills of MQTT sessions then
     * end that much later. Leases and the timeouts of transactions do not.
     */
    'appendTime'?: (_google_protobuf_Timestamp | null);
    'record'?: (_holdfast_v1_Record | null);
}
export interface StoredRecord__Output {
    'partition': (number);
    /**
     * Number of the record in its partition. Offsets rise and are never reused.
     */
    'offset': (number);
    /**
     * When the leader received the record. Never decreases within a partition.
     *
     * After a leader's clock was ahead, the partition keeps that time until the clocks
     * reach it. Times to live, retention, and the expiry and wills of MQTT sessions then
     * end that much later. Leases and the timeouts of transactions do not.
     */
    'appendTime': (_google_protobuf_Timestamp__Output | null);
    'record': (_holdfast_v1_Record__Output | null);
}
