import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
import type { Long } from '@grpc/proto-loader';
export interface ConsumerGroupPartition {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * Empty: no owner.
     */
    'memberId'?: (string);
    'ownershipEpoch'?: (number | string | Long);
    /**
     * The member that gets the partition after `member_id` has given it up. Empty: the
     * partition does not move.
     */
    'nextMemberId'?: (string);
    /**
     * Absent: nothing is committed.
     */
    'committed'?: (number | string | Long);
    'logStartOffset'?: (number | string | Long);
    'end'?: (number | string | Long);
    /**
     * Records from the committed offset to the end. The end is before open transactions.
     * Removed records do not count. 0 in a topic that the group no longer reads.
     */
    'lag'?: (number | string | Long);
    /**
     * Time since the first of them was appended. Absent: there are none.
     */
    'lagTime'?: (_google_protobuf_Duration | null);
    /**
     * Average of the last minute.
     */
    'consumedPerSecond'?: (number | string);
    'producedPerSecond'?: (number | string);
    /**
     * Time until the lag is 0 at these rates. Absent: the lag does not shrink.
     * 0 also if the group keeps up: its lag_time is below 10 seconds, and it consumes its
     * lag in that time. A forecast of up to 10 seconds is given as it is.
     */
    'drain'?: (_google_protobuf_Duration | null);
    'error'?: (_holdfast_v1_ItemError | null);
    /**
     * Text that a client stored with the committed offset.
     */
    'metadata'?: (string);
    '_committed'?: "committed";
}
export interface ConsumerGroupPartition__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * Empty: no owner.
     */
    'memberId': (string);
    'ownershipEpoch': (number);
    /**
     * The member that gets the partition after `member_id` has given it up. Empty: the
     * partition does not move.
     */
    'nextMemberId': (string);
    /**
     * Absent: nothing is committed.
     */
    'committed'?: (number);
    'logStartOffset': (number);
    'end': (number);
    /**
     * Records from the committed offset to the end. The end is before open transactions.
     * Removed records do not count. 0 in a topic that the group no longer reads.
     */
    'lag': (number);
    /**
     * Time since the first of them was appended. Absent: there are none.
     */
    'lagTime': (_google_protobuf_Duration__Output | null);
    /**
     * Average of the last minute.
     */
    'consumedPerSecond': (number);
    'producedPerSecond': (number);
    /**
     * Time until the lag is 0 at these rates. Absent: the lag does not shrink.
     * 0 also if the group keeps up: its lag_time is below 10 seconds, and it consumes its
     * lag in that time. A forecast of up to 10 seconds is given as it is.
     */
    'drain': (_google_protobuf_Duration__Output | null);
    'error': (_holdfast_v1_ItemError__Output | null);
    /**
     * Text that a client stored with the committed offset.
     */
    'metadata': (string);
}
