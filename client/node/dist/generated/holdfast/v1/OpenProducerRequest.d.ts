import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
export interface OpenProducerRequest {
    /**
     * A producer with a name keeps its id over restarts. Opening it again raises its
     * epoch, which fences the instance before. At most 250 characters. Empty: a new
     * id.
     */
    'name'?: (string);
    /**
     * Opens the producer for numbered records in this partition, whose topic must have
     * `deduplicate`. The partition fences the instance before at once. Needs `name`.
     */
    'partition'?: (_holdfast_v1_TopicPartition | null);
}
export interface OpenProducerRequest__Output {
    /**
     * A producer with a name keeps its id over restarts. Opening it again raises its
     * epoch, which fences the instance before. At most 250 characters. Empty: a new
     * id.
     */
    'name': (string);
    /**
     * Opens the producer for numbered records in this partition, whose topic must have
     * `deduplicate`. The partition fences the instance before at once. Needs `name`.
     */
    'partition': (_holdfast_v1_TopicPartition__Output | null);
}
