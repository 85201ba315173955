import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { CancelScheduledResult as _holdfast_v1_CancelScheduledResult, CancelScheduledResult__Output as _holdfast_v1_CancelScheduledResult__Output } from '../../holdfast/v1/CancelScheduledResult';
export interface CancelScheduledResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per id, in order.
     */
    'results'?: (_holdfast_v1_CancelScheduledResult)[];
}
export interface CancelScheduledResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per id, in order.
     */
    'results': (_holdfast_v1_CancelScheduledResult__Output)[];
}
