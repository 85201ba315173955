import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
export interface ExpireTransactionResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * False: no such transaction was open.
     */
    'aborted'?: (boolean);
}
export interface ExpireTransactionResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * False: no such transaction was open.
     */
    'aborted': (boolean);
}
