import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { PublishResult as _holdfast_v1_PublishResult, PublishResult__Output as _holdfast_v1_PublishResult__Output } from '../../holdfast/v1/PublishResult';
export interface PublishResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per record, in order.
     */
    'results'?: (_holdfast_v1_PublishResult)[];
}
export interface PublishResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per record, in order.
     */
    'results': (_holdfast_v1_PublishResult__Output)[];
}
