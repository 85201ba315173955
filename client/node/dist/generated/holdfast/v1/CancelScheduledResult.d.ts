import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
export interface CancelScheduledResult {
    /**
     * Absent: the record was cancelled and will not be appended. SCHEDULE_NOT_FOUND:
     * it was appended or cancelled already, or never existed.
     */
    'error'?: (_holdfast_v1_ItemError | null);
}
export interface CancelScheduledResult__Output {
    /**
     * Absent: the record was cancelled and will not be appended. SCHEDULE_NOT_FOUND:
     * it was appended or cancelled already, or never existed.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
}
