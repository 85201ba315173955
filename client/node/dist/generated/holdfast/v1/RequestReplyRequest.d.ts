import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
export interface RequestReplyRequest {
    /**
     * It has a subject, and no reply_to.
     */
    'record'?: (_holdfast_v1_Record | null);
    /**
     * How long to wait for the reply, at most 10 minutes. Then the call fails with
     * DEADLINE_EXPIRED, and the outcome APPLIED if the request was published. Absent: 5 s.
     */
    'wait'?: (_google_protobuf_Duration | null);
}
export interface RequestReplyRequest__Output {
    /**
     * It has a subject, and no reply_to.
     */
    'record': (_holdfast_v1_Record__Output | null);
    /**
     * How long to wait for the reply, at most 10 minutes. Then the call fails with
     * DEADLINE_EXPIRED, and the outcome APPLIED if the request was published. Absent: 5 s.
     */
    'wait': (_google_protobuf_Duration__Output | null);
}
