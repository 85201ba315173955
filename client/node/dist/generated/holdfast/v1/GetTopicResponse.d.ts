import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Topic as _holdfast_v1_Topic, Topic__Output as _holdfast_v1_Topic__Output } from '../../holdfast/v1/Topic';
export interface GetTopicResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'topic'?: (_holdfast_v1_Topic | null);
}
export interface GetTopicResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'topic': (_holdfast_v1_Topic__Output | null);
}
