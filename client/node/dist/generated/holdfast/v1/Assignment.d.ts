import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
/**
 * The partitions of a member. Answer each assignment with a rewind. A partition that is
 * gone moves to its next owner after that rewind, when its kept records are acknowledged.
 * When the stream fails, all partitions are lost.
 */
export interface Assignment {
    /**
     * Without topic ids.
     */
    'partitions'?: (_holdfast_v1_TopicPartition)[];
}
/**
 * The partitions of a member. Answer each assignment with a rewind. A partition that is
 * gone moves to its next owner after that rewind, when its kept records are acknowledged.
 * When the stream fails, all partitions are lost.
 */
export interface Assignment__Output {
    /**
     * Without topic ids.
     */
    'partitions': (_holdfast_v1_TopicPartition__Output)[];
}
