import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Delivery as _holdfast_v1_Delivery, Delivery__Output as _holdfast_v1_Delivery__Output } from '../../holdfast/v1/Delivery';
import type { Long } from '@grpc/proto-loader';
export interface PollResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'deliveries'?: (_holdfast_v1_Delivery)[];
    'groupId'?: (number | string | Long);
}
export interface PollResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'deliveries': (_holdfast_v1_Delivery__Output)[];
    'groupId': (number);
}
