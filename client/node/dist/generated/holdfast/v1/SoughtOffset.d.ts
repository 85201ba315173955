import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Long } from '@grpc/proto-loader';
export interface SoughtOffset {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * Absent: nothing was committed.
     */
    'from'?: (number | string | Long);
    'to'?: (number | string | Long);
    '_from'?: "from";
}
export interface SoughtOffset__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * Absent: nothing was committed.
     */
    'from'?: (number);
    'to': (number);
}
