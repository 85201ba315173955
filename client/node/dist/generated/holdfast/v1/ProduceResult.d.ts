import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
import type { Long } from '@grpc/proto-loader';
/**
 * The record is stored unless `error` or `send_again` is set.
 */
export interface ProduceResult {
    'partition'?: (number);
    /**
     * Absent: the record is scheduled, or an earlier attempt has stored it at an offset that
     * is no longer known.
     */
    'offset'?: (number | string | Long);
    /**
     * The record was stored before: by an earlier attempt, or with the same message id.
     */
    'duplicate'?: (boolean);
    /**
     * Present if the record is scheduled. See ScheduleService.
     */
    'scheduleId'?: (string);
    /**
     * The topic refuses the record.
     */
    'error'?: (_holdfast_v1_ItemError | null);
    /**
     * No attempt of this request stores the record. Send it in the next request.
     */
    'sendAgain'?: (boolean);
    '_offset'?: "offset";
}
/**
 * The record is stored unless `error` or `send_again` is set.
 */
export interface ProduceResult__Output {
    'partition': (number);
    /**
     * Absent: the record is scheduled, or an earlier attempt has stored it at an offset that
     * is no longer known.
     */
    'offset'?: (number);
    /**
     * The record was stored before: by an earlier attempt, or with the same message id.
     */
    'duplicate': (boolean);
    /**
     * Present if the record is scheduled. See ScheduleService.
     */
    'scheduleId': (string);
    /**
     * The topic refuses the record.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
    /**
     * No attempt of this request stores the record. Send it in the next request.
     */
    'sendAgain': (boolean);
}
