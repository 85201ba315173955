import type { ReadRequest as _holdfast_v1_ReadRequest, ReadRequest__Output as _holdfast_v1_ReadRequest__Output } from '../../holdfast/v1/ReadRequest';
import type { Credit as _holdfast_v1_Credit, Credit__Output as _holdfast_v1_Credit__Output } from '../../holdfast/v1/Credit';
export interface ReadStreamRequest {
    /**
     * In the first message, and only there. `wait` is ignored: the stream follows
     * the log until it reaches `until_offset` or the client cancels it.
     */
    'open'?: (_holdfast_v1_ReadRequest | null);
    'credit'?: (_holdfast_v1_Credit | null);
    'request'?: "open" | "credit";
}
export interface ReadStreamRequest__Output {
    /**
     * In the first message, and only there. `wait` is ignored: the stream follows
     * the log until it reaches `until_offset` or the client cancels it.
     */
    'open'?: (_holdfast_v1_ReadRequest__Output | null);
    'credit'?: (_holdfast_v1_Credit__Output | null);
}
