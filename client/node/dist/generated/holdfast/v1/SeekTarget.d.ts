import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
export interface SeekTarget {
    'topic'?: (string);
    /**
     * Absent: all partitions of the topic.
     */
    'partition'?: (number);
    'to'?: (_holdfast_v1_Start | null);
    /**
     * Text to store with the offset: at most 4,096 characters.
     */
    'metadata'?: (string);
    '_partition'?: "partition";
}
export interface SeekTarget__Output {
    'topic': (string);
    /**
     * Absent: all partitions of the topic.
     */
    'partition'?: (number);
    'to': (_holdfast_v1_Start__Output | null);
    /**
     * Text to store with the offset: at most 4,096 characters.
     */
    'metadata': (string);
}
