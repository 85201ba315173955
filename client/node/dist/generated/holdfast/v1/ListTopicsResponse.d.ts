import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Topic as _holdfast_v1_Topic, Topic__Output as _holdfast_v1_Topic__Output } from '../../holdfast/v1/Topic';
export interface ListTopicsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * By name.
     */
    'topics'?: (_holdfast_v1_Topic)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
}
export interface ListTopicsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * By name.
     */
    'topics': (_holdfast_v1_Topic__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
}
