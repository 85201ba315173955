import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
export interface AddParticipantsRequest {
    'transaction'?: (_holdfast_v1_TransactionRef | null);
    'partitions'?: (_holdfast_v1_TopicPartition)[];
    'consumerGroups'?: (string)[];
}
export interface AddParticipantsRequest__Output {
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
    'partitions': (_holdfast_v1_TopicPartition__Output)[];
    'consumerGroups': (string)[];
}
