import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
export interface DeleteTopicResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
}
export interface DeleteTopicResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
}
