import type { ConsumeOpen as _holdfast_v1_ConsumeOpen, ConsumeOpen__Output as _holdfast_v1_ConsumeOpen__Output } from '../../holdfast/v1/ConsumeOpen';
import type { Rewind as _holdfast_v1_Rewind, Rewind__Output as _holdfast_v1_Rewind__Output } from '../../holdfast/v1/Rewind';
import type { Long } from '@grpc/proto-loader';
export interface ConsumeRequest {
    /**
     * In the first message, and only there.
     */
    'open'?: (_holdfast_v1_ConsumeOpen | null);
    /**
     * Acknowledges the first so many records of this stream. Send it at the latest when
     * you have processed a response.
     */
    'processed'?: (number | string | Long);
    /**
     * Acknowledges the first so many responses of this stream that have `deleted`. The group
     * reports a deletion again until you acknowledge it, or a later record of its partition.
     */
    'processedDeletions'?: (number | string | Long);
    /**
     * Only after the first response, and only if it has an `assignment`.
     */
    'rewind'?: (_holdfast_v1_Rewind | null);
    'request'?: "open" | "processed" | "processedDeletions" | "rewind";
}
export interface ConsumeRequest__Output {
    /**
     * In the first message, and only there.
     */
    'open'?: (_holdfast_v1_ConsumeOpen__Output | null);
    /**
     * Acknowledges the first so many records of this stream. Send it at the latest when
     * you have processed a response.
     */
    'processed'?: (number);
    /**
     * Acknowledges the first so many responses of this stream that have `deleted`. The group
     * reports a deletion again until you acknowledge it, or a later record of its partition.
     */
    'processedDeletions'?: (number);
    /**
     * Only after the first response, and only if it has an `assignment`.
     */
    'rewind'?: (_holdfast_v1_Rewind__Output | null);
}
