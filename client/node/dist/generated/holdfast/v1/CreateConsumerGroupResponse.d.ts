import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { ConsumerGroup as _holdfast_v1_ConsumerGroup, ConsumerGroup__Output as _holdfast_v1_ConsumerGroup__Output } from '../../holdfast/v1/ConsumerGroup';
export interface CreateConsumerGroupResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'group'?: (_holdfast_v1_ConsumerGroup | null);
}
export interface CreateConsumerGroupResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'group': (_holdfast_v1_ConsumerGroup__Output | null);
}
