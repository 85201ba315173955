import type { SeekTarget as _holdfast_v1_SeekTarget, SeekTarget__Output as _holdfast_v1_SeekTarget__Output } from '../../holdfast/v1/SeekTarget';
export interface SeekConsumerGroupRequest {
    'name'?: (string);
    'targets'?: (_holdfast_v1_SeekTarget)[];
    /**
     * Return the new offsets without setting them.
     */
    'planOnly'?: (boolean);
}
export interface SeekConsumerGroupRequest__Output {
    'name': (string);
    'targets': (_holdfast_v1_SeekTarget__Output)[];
    /**
     * Return the new offsets without setting them.
     */
    'planOnly': (boolean);
}
