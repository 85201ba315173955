import type { StoredAt as _holdfast_v1_StoredAt, StoredAt__Output as _holdfast_v1_StoredAt__Output } from '../../holdfast/v1/StoredAt';
import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
export interface MessageResult {
    /**
     * Absent: the subject has no home, or the message was refused.
     */
    'stored'?: (_holdfast_v1_StoredAt | null);
    /**
     * An earlier message with the same message_id is stored there. Live subscribers do
     * not get this one.
     */
    'duplicate'?: (boolean);
    /**
     * Present if the home has scheduled the message. `stored` then has no offset.
     */
    'scheduleId'?: (string);
    /**
     * Present exactly if the message was refused. The other fields are empty then.
     */
    'error'?: (_holdfast_v1_ItemError | null);
}
export interface MessageResult__Output {
    /**
     * Absent: the subject has no home, or the message was refused.
     */
    'stored': (_holdfast_v1_StoredAt__Output | null);
    /**
     * An earlier message with the same message_id is stored there. Live subscribers do
     * not get this one.
     */
    'duplicate': (boolean);
    /**
     * Present if the home has scheduled the message. `stored` then has no offset.
     */
    'scheduleId': (string);
    /**
     * Present exactly if the message was refused. The other fields are empty then.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
}
