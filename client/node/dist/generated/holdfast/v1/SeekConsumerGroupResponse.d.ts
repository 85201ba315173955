import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SoughtOffset as _holdfast_v1_SoughtOffset, SoughtOffset__Output as _holdfast_v1_SoughtOffset__Output } from '../../holdfast/v1/SoughtOffset';
export interface SeekConsumerGroupResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'partitions'?: (_holdfast_v1_SoughtOffset)[];
}
export interface SeekConsumerGroupResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'partitions': (_holdfast_v1_SoughtOffset__Output)[];
}
