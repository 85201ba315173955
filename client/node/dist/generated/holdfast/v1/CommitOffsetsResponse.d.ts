import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { CommitOffsetResult as _holdfast_v1_CommitOffsetResult, CommitOffsetResult__Output as _holdfast_v1_CommitOffsetResult__Output } from '../../holdfast/v1/CommitOffsetResult';
export interface CommitOffsetsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per offset, in order.
     */
    'results'?: (_holdfast_v1_CommitOffsetResult)[];
}
export interface CommitOffsetsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per offset, in order.
     */
    'results': (_holdfast_v1_CommitOffsetResult__Output)[];
}
