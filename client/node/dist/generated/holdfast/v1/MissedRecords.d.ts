import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Long } from '@grpc/proto-loader';
export interface MissedRecords {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    'fromOffset'?: (number | string | Long);
    'untilOffset'?: (number | string | Long);
}
export interface MissedRecords__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    'fromOffset': (number);
    'untilOffset': (number);
}
