import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Transaction as _holdfast_v1_Transaction, Transaction__Output as _holdfast_v1_Transaction__Output } from '../../holdfast/v1/Transaction';
import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
export interface DescribeTransactionResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'transaction'?: (_holdfast_v1_Transaction | null);
    /**
     * The partitions of the active transaction, in topics that the caller may see.
     */
    'partitions'?: (_holdfast_v1_TopicPartition)[];
    /**
     * Its consumer groups that the caller may see.
     */
    'consumerGroups'?: (string)[];
}
export interface DescribeTransactionResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'transaction': (_holdfast_v1_Transaction__Output | null);
    /**
     * The partitions of the active transaction, in topics that the caller may see.
     */
    'partitions': (_holdfast_v1_TopicPartition__Output)[];
    /**
     * Its consumer groups that the caller may see.
     */
    'consumerGroups': (string)[];
}
