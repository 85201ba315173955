import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface AbortTransactionResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * For the next transaction.
     */
    'next'?: (_holdfast_v1_TransactionRef | null);
}
export interface AbortTransactionResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * For the next transaction.
     */
    'next': (_holdfast_v1_TransactionRef__Output | null);
}
