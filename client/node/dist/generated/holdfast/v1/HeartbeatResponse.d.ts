import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { AssignedPartition as _holdfast_v1_AssignedPartition, AssignedPartition__Output as _holdfast_v1_AssignedPartition__Output } from '../../holdfast/v1/AssignedPartition';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Long } from '@grpc/proto-loader';
export interface HeartbeatResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * The partitions of the member. It must give up all others.
     */
    'assigned'?: (_holdfast_v1_AssignedPartition)[];
    'version'?: (number | string | Long);
    /**
     * Counted from when the heartbeat was sent. If no later heartbeat is answered in
     * this time, the member must stop working on all partitions until one is.
     */
    'sessionTimeout'?: (_google_protobuf_Duration | null);
}
export interface HeartbeatResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * The partitions of the member. It must give up all others.
     */
    'assigned': (_holdfast_v1_AssignedPartition__Output)[];
    'version': (number);
    /**
     * Counted from when the heartbeat was sent. If no later heartbeat is answered in
     * this time, the member must stop working on all partitions until one is.
     */
    'sessionTimeout': (_google_protobuf_Duration__Output | null);
}
