import type { PollResponse as _holdfast_v1_PollResponse, PollResponse__Output as _holdfast_v1_PollResponse__Output } from '../../holdfast/v1/PollResponse';
import type { SettleResponse as _holdfast_v1_SettleResponse, SettleResponse__Output as _holdfast_v1_SettleResponse__Output } from '../../holdfast/v1/SettleResponse';
export interface ReceiveResponse {
    /**
     * After 5 s without records, the node sends a response without deliveries, so
     * that the client knows that the node is alive.
     */
    'poll'?: (_holdfast_v1_PollResponse | null);
    /**
     * One per SettleRequest, in the order of the requests.
     */
    'settled'?: (_holdfast_v1_SettleResponse | null);
    'response'?: "poll" | "settled";
}
export interface ReceiveResponse__Output {
    /**
     * After 5 s without records, the node sends a response without deliveries, so
     * that the client knows that the node is alive.
     */
    'poll'?: (_holdfast_v1_PollResponse__Output | null);
    /**
     * One per SettleRequest, in the order of the requests.
     */
    'settled'?: (_holdfast_v1_SettleResponse__Output | null);
}
