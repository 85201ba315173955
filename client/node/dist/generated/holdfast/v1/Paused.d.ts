import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
/**
 * Partitions that the node does not deliver. The member keeps them, without a time limit.
 */
export interface Paused {
    'all'?: (boolean);
    /**
     * By topic and number. They need not be the member's. At most 10,000.
     */
    'partitions'?: (_holdfast_v1_TopicPartition)[];
}
/**
 * Partitions that the node does not deliver. The member keeps them, without a time limit.
 */
export interface Paused__Output {
    'all': (boolean);
    /**
     * By topic and number. They need not be the member's. At most 10,000.
     */
    'partitions': (_holdfast_v1_TopicPartition__Output)[];
}
