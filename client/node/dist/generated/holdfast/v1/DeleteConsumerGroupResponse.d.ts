import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
export interface DeleteConsumerGroupResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
}
export interface DeleteConsumerGroupResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
}
