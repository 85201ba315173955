import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Long } from '@grpc/proto-loader';
export interface Ownership {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * Rises each time that the partition gets another owner. A system that receives
     * the results can use it to reject an earlier owner.
     */
    'ownershipEpoch'?: (number | string | Long);
}
export interface Ownership__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * Rises each time that the partition gets another owner. A system that receives
     * the results can use it to reject an earlier owner.
     */
    'ownershipEpoch': (number);
}
