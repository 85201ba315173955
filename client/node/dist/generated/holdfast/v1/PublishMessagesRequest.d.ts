import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
export interface PublishMessagesRequest {
    /**
     * At most 5,000. Each has a subject.
     * Messages with the same subject and key keep their order.
     */
    'records'?: (_holdfast_v1_Record)[];
}
export interface PublishMessagesRequest__Output {
    /**
     * At most 5,000. Each has a subject.
     * Messages with the same subject and key keep their order.
     */
    'records': (_holdfast_v1_Record__Output)[];
}
