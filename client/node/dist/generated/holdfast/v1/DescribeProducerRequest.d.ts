import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Long } from '@grpc/proto-loader';
export interface DescribeProducerRequest {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    'producerId'?: (number | string | Long);
}
export interface DescribeProducerRequest__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    'producerId': (number);
}
