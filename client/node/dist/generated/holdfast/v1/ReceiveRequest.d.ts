import type { PollRequest as _holdfast_v1_PollRequest, PollRequest__Output as _holdfast_v1_PollRequest__Output } from '../../holdfast/v1/PollRequest';
import type { Credit as _holdfast_v1_Credit, Credit__Output as _holdfast_v1_Credit__Output } from '../../holdfast/v1/Credit';
import type { SettleRequest as _holdfast_v1_SettleRequest, SettleRequest__Output as _holdfast_v1_SettleRequest__Output } from '../../holdfast/v1/SettleRequest';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
export interface ReceiveRequest {
    /**
     * In the first message, and only there. `wait` is ignored: the stream continues
     * until the client closes it. `records_max` and `bytes_max` limit each response.
     */
    'open'?: (_holdfast_v1_PollRequest | null);
    /**
     * Lets the node send more records. Bytes count encoded deliveries. If a client
     * never gives credit for bytes, they have no limit. The last response can exceed
     * the credit for bytes.
     */
    'credit'?: (_holdfast_v1_Credit | null);
    /**
     * The topic and the group in it are ignored: those of the stream apply.
     */
    'settle'?: (_holdfast_v1_SettleRequest | null);
    /**
     * Credit that renews itself: the client holds at most so many records and bytes. A
     * record stops counting when its lease ends, or any node gets its settlement. Once
     * per stream, and instead of `credit`. Records: at most 100,000, which 0 also means.
     * Bytes: 0 is no limit.
     */
    'window'?: (_holdfast_v1_Credit | null);
    /**
     * Replaces the `lease` of `open`, from the node's next poll on.
     */
    'lease'?: (_google_protobuf_Duration | null);
    'request'?: "open" | "credit" | "settle" | "window" | "lease";
}
export interface ReceiveRequest__Output {
    /**
     * In the first message, and only there. `wait` is ignored: the stream continues
     * until the client closes it. `records_max` and `bytes_max` limit each response.
     */
    'open'?: (_holdfast_v1_PollRequest__Output | null);
    /**
     * Lets the node send more records. Bytes count encoded deliveries. If a client
     * never gives credit for bytes, they have no limit. The last response can exceed
     * the credit for bytes.
     */
    'credit'?: (_holdfast_v1_Credit__Output | null);
    /**
     * The topic and the group in it are ignored: those of the stream apply.
     */
    'settle'?: (_holdfast_v1_SettleRequest__Output | null);
    /**
     * Credit that renews itself: the client holds at most so many records and bytes. A
     * record stops counting when its lease ends, or any node gets its settlement. Once
     * per stream, and instead of `credit`. Records: at most 100,000, which 0 also means.
     * Bytes: 0 is no limit.
     */
    'window'?: (_holdfast_v1_Credit__Output | null);
    /**
     * Replaces the `lease` of `open`, from the node's next poll on.
     */
    'lease'?: (_google_protobuf_Duration__Output | null);
}
