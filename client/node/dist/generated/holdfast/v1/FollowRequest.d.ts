import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
import type { ReadConsistency as _holdfast_v1_ReadConsistency, ReadConsistency__Output as _holdfast_v1_ReadConsistency__Output } from '../../holdfast/v1/ReadConsistency';
import type { RackPreference as _holdfast_v1_RackPreference, RackPreference__Output as _holdfast_v1_RackPreference__Output } from '../../holdfast/v1/RackPreference';
import type { Long } from '@grpc/proto-loader';
export interface FollowRequest {
    'topic'?: (string);
    /**
     * Absent: earliest. An offset needs a topic with one partition, or one of `partitions`.
     * Ignored with `next_offsets`.
     */
    'start'?: (_holdfast_v1_Start | null);
    /**
     * Empty: all, also those that are added later.
     */
    'partitions'?: (number)[];
    /**
     * Checked when the stream finds its start and its end. The node reads the records from
     * its own replicas where it has them, also if they are followers.
     */
    'consistency'?: (_holdfast_v1_ReadConsistency | null);
    /**
     * End the stream after the records that exist when it opens.
     */
    'stopAtEnd'?: (boolean);
    /**
     * To continue an earlier stream: the `next_offsets` of all its responses, merged. A
     * partition that is missing is read from its first record. Without `topic_id`, and with
     * the leader's consistency, an offset after the end fails with OFFSET_OUT_OF_RANGE.
     */
    'nextOffsets'?: ({
        [key: number]: number | string | Long;
    });
    /**
     * To continue an earlier stream: its `topic_id`. See TopicPartition.
     */
    'topicId'?: (number | string | Long);
    'rack'?: (_holdfast_v1_RackPreference | null);
}
export interface FollowRequest__Output {
    'topic': (string);
    /**
     * Absent: earliest. An offset needs a topic with one partition, or one of `partitions`.
     * Ignored with `next_offsets`.
     */
    'start': (_holdfast_v1_Start__Output | null);
    /**
     * Empty: all, also those that are added later.
     */
    'partitions': (number)[];
    /**
     * Checked when the stream finds its start and its end. The node reads the records from
     * its own replicas where it has them, also if they are followers.
     */
    'consistency': (_holdfast_v1_ReadConsistency__Output | null);
    /**
     * End the stream after the records that exist when it opens.
     */
    'stopAtEnd': (boolean);
    /**
     * To continue an earlier stream: the `next_offsets` of all its responses, merged. A
     * partition that is missing is read from its first record. Without `topic_id`, and with
     * the leader's consistency, an offset after the end fails with OFFSET_OUT_OF_RANGE.
     */
    'nextOffsets': ({
        [key: number]: number;
    });
    /**
     * To continue an earlier stream: its `topic_id`. See TopicPartition.
     */
    'topicId': (number);
    'rack': (_holdfast_v1_RackPreference__Output | null);
}
