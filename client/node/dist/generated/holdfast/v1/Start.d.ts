import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { Long } from '@grpc/proto-loader';
/**
 * Where a read starts.
 */
export interface Start {
    'offset'?: (number | string | Long);
    /**
     * First record appended at or after this time.
     */
    'time'?: (_google_protobuf_Timestamp | null);
    'earliest'?: (boolean);
    'latest'?: (boolean);
    'at'?: "offset" | "time" | "earliest" | "latest";
}
/**
 * Where a read starts.
 */
export interface Start__Output {
    'offset'?: (number);
    /**
     * First record appended at or after this time.
     */
    'time'?: (_google_protobuf_Timestamp__Output | null);
    'earliest'?: (boolean);
    'latest'?: (boolean);
}
