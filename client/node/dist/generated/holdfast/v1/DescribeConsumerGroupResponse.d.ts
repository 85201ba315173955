import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { ConsumerGroup as _holdfast_v1_ConsumerGroup, ConsumerGroup__Output as _holdfast_v1_ConsumerGroup__Output } from '../../holdfast/v1/ConsumerGroup';
import type { ConsumerGroupMember as _holdfast_v1_ConsumerGroupMember, ConsumerGroupMember__Output as _holdfast_v1_ConsumerGroupMember__Output } from '../../holdfast/v1/ConsumerGroupMember';
import type { ConsumerGroupPartition as _holdfast_v1_ConsumerGroupPartition, ConsumerGroupPartition__Output as _holdfast_v1_ConsumerGroupPartition__Output } from '../../holdfast/v1/ConsumerGroupPartition';
export interface DescribeConsumerGroupResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'group'?: (_holdfast_v1_ConsumerGroup | null);
    'members'?: (_holdfast_v1_ConsumerGroupMember)[];
    'partitions'?: (_holdfast_v1_ConsumerGroupPartition)[];
}
export interface DescribeConsumerGroupResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'group': (_holdfast_v1_ConsumerGroup__Output | null);
    'members': (_holdfast_v1_ConsumerGroupMember__Output)[];
    'partitions': (_holdfast_v1_ConsumerGroupPartition__Output)[];
}
