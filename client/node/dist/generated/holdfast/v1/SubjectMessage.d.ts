import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
import type { StoredAt as _holdfast_v1_StoredAt, StoredAt__Output as _holdfast_v1_StoredAt__Output } from '../../holdfast/v1/StoredAt';
export interface SubjectMessage {
    /**
     * It has its subject.
     */
    'record'?: (_holdfast_v1_Record | null);
    /**
     * Absent for a live message.
     */
    'stored'?: (_holdfast_v1_StoredAt | null);
    /**
     * The message is one of SubscribeRequest.last_values.
     */
    'lastValue'?: (boolean);
    /**
     * The position after this message; see SubscribeRequest.message_positions.
     */
    'position'?: (string);
    '_position'?: "position";
}
export interface SubjectMessage__Output {
    /**
     * It has its subject.
     */
    'record': (_holdfast_v1_Record__Output | null);
    /**
     * Absent for a live message.
     */
    'stored': (_holdfast_v1_StoredAt__Output | null);
    /**
     * The message is one of SubscribeRequest.last_values.
     */
    'lastValue': (boolean);
    /**
     * The position after this message; see SubscribeRequest.message_positions.
     */
    'position'?: (string);
}
