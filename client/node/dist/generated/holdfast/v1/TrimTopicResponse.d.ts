import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Long } from '@grpc/proto-loader';
export interface TrimTopicResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'logStartOffset'?: (number | string | Long);
}
export interface TrimTopicResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'logStartOffset': (number);
}
