import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
export interface RequestReplyResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'reply'?: (_holdfast_v1_Record | null);
}
export interface RequestReplyResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'reply': (_holdfast_v1_Record__Output | null);
}
