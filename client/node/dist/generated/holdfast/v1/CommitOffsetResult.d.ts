import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
export interface CommitOffsetResult {
    /**
     * Absent: the offset was committed. OWNERSHIP_LOST: another member owns the
     * partition, or its offset was set by a seek. OFFSET_OUT_OF_RANGE: the offset
     * is after the end of the partition.
     */
    'error'?: (_holdfast_v1_ItemError | null);
}
export interface CommitOffsetResult__Output {
    /**
     * Absent: the offset was committed. OWNERSHIP_LOST: another member owns the
     * partition, or its offset was set by a seek. OFFSET_OUT_OF_RANGE: the offset
     * is after the end of the partition.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
}
