import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { MessageResult as _holdfast_v1_MessageResult, MessageResult__Output as _holdfast_v1_MessageResult__Output } from '../../holdfast/v1/MessageResult';
export interface PublishMessagesResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per message, in order.
     */
    'results'?: (_holdfast_v1_MessageResult)[];
}
export interface PublishMessagesResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per message, in order.
     */
    'results': (_holdfast_v1_MessageResult__Output)[];
}
