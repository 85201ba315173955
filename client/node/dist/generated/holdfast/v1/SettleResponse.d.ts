import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { SettleResult as _holdfast_v1_SettleResult, SettleResult__Output as _holdfast_v1_SettleResult__Output } from '../../holdfast/v1/SettleResult';
export interface SettleResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per settlement, in the order of the request. Some can succeed while others
     * fail.
     */
    'results'?: (_holdfast_v1_SettleResult)[];
}
export interface SettleResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per settlement, in the order of the request. Some can succeed while others
     * fail.
     */
    'results': (_holdfast_v1_SettleResult__Output)[];
}
