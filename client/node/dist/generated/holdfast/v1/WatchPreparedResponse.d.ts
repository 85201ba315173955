import type { ScheduledRecord as _holdfast_v1_ScheduledRecord, ScheduledRecord__Output as _holdfast_v1_ScheduledRecord__Output } from '../../holdfast/v1/ScheduledRecord';
/**
 * One question. The first response is empty: it says that the watch has begun.
 */
export interface WatchPreparedResponse {
    'topic'?: (string);
    'prepared'?: (_holdfast_v1_ScheduledRecord | null);
}
/**
 * One question. The first response is empty: it says that the watch has begun.
 */
export interface WatchPreparedResponse__Output {
    'topic': (string);
    'prepared': (_holdfast_v1_ScheduledRecord__Output | null);
}
