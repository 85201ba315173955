import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Long } from '@grpc/proto-loader';
export interface TrimTopicRequest {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * The first offset to keep. At most the high watermark.
     *
     * A trim beyond the first record of an open transaction fails with OFFSET_OUT_OF_RANGE.
     */
    'beforeOffset'?: (number | string | Long);
}
export interface TrimTopicRequest__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * The first offset to keep. At most the high watermark.
     *
     * A trim beyond the first record of an open transaction fails with OFFSET_OUT_OF_RANGE.
     */
    'beforeOffset': (number);
}
