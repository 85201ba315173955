import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { ConsumerGroup as _holdfast_v1_ConsumerGroup, ConsumerGroup__Output as _holdfast_v1_ConsumerGroup__Output } from '../../holdfast/v1/ConsumerGroup';
export interface ListConsumerGroupsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * By name.
     */
    'groups'?: (_holdfast_v1_ConsumerGroup)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
}
export interface ListConsumerGroupsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * By name.
     */
    'groups': (_holdfast_v1_ConsumerGroup__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
}
