import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
import type { Long } from '@grpc/proto-loader';
export interface PartitionOffset {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    'offset'?: (number | string | Long);
    /**
     * Present exactly if the offset could not be looked up.
     */
    'error'?: (_holdfast_v1_ItemError | null);
    /**
     * How many offsets between the start of the log and this one a recovery or a restore
     * has skipped. They have no records.
     */
    'skippedBefore'?: (number | string | Long);
    /**
     * The same offsets as ranges, ascending: the first of each, and the one after it.
     */
    'skipped'?: (number | string | Long)[];
    /**
     * With count_records: how many records the partition has before the offset. In a large
     * compacted log, it can be an upper bound.
     */
    'recordsBefore'?: (number | string | Long);
    /**
     * The offset of the last record that exists before `offset`, if find_last was set.
     * Absent: there is none, or the node is older.
     */
    'lastOffset'?: (number | string | Long);
    '_recordsBefore'?: "recordsBefore";
    '_lastOffset'?: "lastOffset";
}
export interface PartitionOffset__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    'offset': (number);
    /**
     * Present exactly if the offset could not be looked up.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
    /**
     * How many offsets between the start of the log and this one a recovery or a restore
     * has skipped. They have no records.
     */
    'skippedBefore': (number);
    /**
     * The same offsets as ranges, ascending: the first of each, and the one after it.
     */
    'skipped': (number)[];
    /**
     * With count_records: how many records the partition has before the offset. In a large
     * compacted log, it can be an upper bound.
     */
    'recordsBefore'?: (number);
    /**
     * The offset of the last record that exists before `offset`, if find_last was set.
     * Absent: there is none, or the node is older.
     */
    'lastOffset'?: (number);
}
