import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
export interface LookupOffsetsRequest {
    'partitions'?: (_holdfast_v1_TopicPartition)[];
    'at'?: (_holdfast_v1_Start | null);
    /**
     * See ReadRequest.
     */
    'uncommitted'?: (boolean);
    /**
     * Also count the records before each offset.
     */
    'countRecords'?: (boolean);
    /**
     * Also find the last record before each offset. Aborts, compaction and recoveries
     * leave offsets without records.
     */
    'findLast'?: (boolean);
}
export interface LookupOffsetsRequest__Output {
    'partitions': (_holdfast_v1_TopicPartition__Output)[];
    'at': (_holdfast_v1_Start__Output | null);
    /**
     * See ReadRequest.
     */
    'uncommitted': (boolean);
    /**
     * Also count the records before each offset.
     */
    'countRecords': (boolean);
    /**
     * Also find the last record before each offset. Aborts, compaction and recoveries
     * leave offsets without records.
     */
    'findLast': (boolean);
}
