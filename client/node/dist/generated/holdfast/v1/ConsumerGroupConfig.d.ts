import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
export interface ConsumerGroupConfig {
    /**
     * Where the group starts in partitions that existed before it. It reads later
     * partitions from their first record. Not an offset. Absent: earliest.
     */
    'start'?: (_holdfast_v1_Start | null);
    /**
     * A member without a heartbeat for this long loses its partitions. 1 s to 10
     * minutes. Absent: 10 s.
     */
    'sessionTimeout'?: (_google_protobuf_Duration | null);
    /**
     * A member that does not give up a revoked partition for this long loses all its
     * partitions. 1 s to 1 hour. Absent or 60 s: 60 s, or the member's processing_timeout if
     * that is longer.
     */
    'rebalanceTimeout'?: (_google_protobuf_Duration | null);
}
export interface ConsumerGroupConfig__Output {
    /**
     * Where the group starts in partitions that existed before it. It reads later
     * partitions from their first record. Not an offset. Absent: earliest.
     */
    'start': (_holdfast_v1_Start__Output | null);
    /**
     * A member without a heartbeat for this long loses its partitions. 1 s to 10
     * minutes. Absent: 10 s.
     */
    'sessionTimeout': (_google_protobuf_Duration__Output | null);
    /**
     * A member that does not give up a revoked partition for this long loses all its
     * partitions. 1 s to 1 hour. Absent or 60 s: 60 s, or the member's processing_timeout if
     * that is longer.
     */
    'rebalanceTimeout': (_google_protobuf_Duration__Output | null);
}
