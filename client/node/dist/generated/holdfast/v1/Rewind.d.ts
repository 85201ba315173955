import type { Paused as _holdfast_v1_Paused, Paused__Output as _holdfast_v1_Paused__Output } from '../../holdfast/v1/Paused';
import type { SeekTarget as _holdfast_v1_SeekTarget, SeekTarget__Output as _holdfast_v1_SeekTarget__Output } from '../../holdfast/v1/SeekTarget';
import type { Long } from '@grpc/proto-loader';
/**
 * Returns the records that the client has not begun, so that it can give up, pause or seek
 * partitions at once. The node answers with `rewound`. Until then, drop all records and
 * deletions, and send no further rewind. The node then delivers them again, unless their
 * partition is gone or paused.
 */
export interface Rewind {
    /**
     * The client keeps the first so many records of this stream, and acknowledges them as
     * usual. At least as many as it has acknowledged. The count continues from here.
     */
    'kept'?: (number | string | Long);
    /**
     * The same for the responses that have `deleted`.
     */
    'keptDeletions'?: (number | string | Long);
    /**
     * The client has handled the first so many responses that have an `assignment`.
     */
    'assignments'?: (number | string | Long);
    /**
     * Replaces the earlier value.
     */
    'paused'?: (_holdfast_v1_Paused | null);
    /**
     * Sets the group's offsets as SeekConsumerGroup does, also for partitions of other members.
     * Needs the permission of that call.
     */
    'seeks'?: (_holdfast_v1_SeekTarget)[];
}
/**
 * Returns the records that the client has not begun, so that it can give up, pause or seek
 * partitions at once. The node answers with `rewound`. Until then, drop all records and
 * deletions, and send no further rewind. The node then delivers them again, unless their
 * partition is gone or paused.
 */
export interface Rewind__Output {
    /**
     * The client keeps the first so many records of this stream, and acknowledges them as
     * usual. At least as many as it has acknowledged. The count continues from here.
     */
    'kept': (number);
    /**
     * The same for the responses that have `deleted`.
     */
    'keptDeletions': (number);
    /**
     * The client has handled the first so many responses that have an `assignment`.
     */
    'assignments': (number);
    /**
     * Replaces the earlier value.
     */
    'paused': (_holdfast_v1_Paused__Output | null);
    /**
     * Sets the group's offsets as SeekConsumerGroup does, also for partitions of other members.
     * Needs the permission of that call.
     */
    'seeks': (_holdfast_v1_SeekTarget__Output)[];
}
