import type { Subscribed as _holdfast_v1_Subscribed, Subscribed__Output as _holdfast_v1_Subscribed__Output } from '../../holdfast/v1/Subscribed';
import type { SubjectMessage as _holdfast_v1_SubjectMessage, SubjectMessage__Output as _holdfast_v1_SubjectMessage__Output } from '../../holdfast/v1/SubjectMessage';
import type { MissedRecords as _holdfast_v1_MissedRecords, MissedRecords__Output as _holdfast_v1_MissedRecords__Output } from '../../holdfast/v1/MissedRecords';
import type { Long } from '@grpc/proto-loader';
/**
 * A response without messages is sent after at most 5 s without any. A node that stops
 * ends the call with UNAVAILABLE: subscribe at another one, after the last position.
 */
export interface SubscribeResponse {
    /**
     * Only in the first response.
     */
    'subscribed'?: (_holdfast_v1_Subscribed | null);
    'messages'?: (_holdfast_v1_SubjectMessage)[];
    /**
     * Live messages that the node dropped since the response before, because this
     * subscriber was too slow.
     *
     * Before that, publishers pause for up to 100 ms at a time, and 2 s in total until at
     * most 16 KiB wait. They do not pause for a subscriber that has read nothing for 1 s.
     */
    'dropped'?: (number | string | Long);
    /**
     * Opaque; see SubscribeRequest.after. Empty: the same as before, or there is none.
     */
    'position'?: (string);
    /**
     * Stored records that retention deleted before this subscriber could read them. They
     * may include records that do not match.
     */
    'missed'?: (_holdfast_v1_MissedRecords)[];
}
/**
 * A response without messages is sent after at most 5 s without any. A node that stops
 * ends the call with UNAVAILABLE: subscribe at another one, after the last position.
 */
export interface SubscribeResponse__Output {
    /**
     * Only in the first response.
     */
    'subscribed': (_holdfast_v1_Subscribed__Output | null);
    'messages': (_holdfast_v1_SubjectMessage__Output)[];
    /**
     * Live messages that the node dropped since the response before, because this
     * subscriber was too slow.
     *
     * Before that, publishers pause for up to 100 ms at a time, and 2 s in total until at
     * most 16 KiB wait. They do not pause for a subscriber that has read nothing for 1 s.
     */
    'dropped': (number);
    /**
     * Opaque; see SubscribeRequest.after. Empty: the same as before, or there is none.
     */
    'position': (string);
    /**
     * Stored records that retention deleted before this subscriber could read them. They
     * may include records that do not match.
     */
    'missed': (_holdfast_v1_MissedRecords__Output)[];
}
