import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
/**
 * Every reachable node knows the subscription. It gets the messages that are published
 * from now on.
 *
 * The node waits at most 1 s for the others. One that is silent for 5 s is unreachable.
 */
export interface Subscribed {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * The homes that the subscription follows at its start.
     */
    'topics'?: (string)[];
}
/**
 * Every reachable node knows the subscription. It gets the messages that are published
 * from now on.
 *
 * The node waits at most 1 s for the others. One that is silent for 5 s is unreachable.
 */
export interface Subscribed__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * The homes that the subscription follows at its start.
     */
    'topics': (string)[];
}
