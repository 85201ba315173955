import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface CommitTransactionResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * For the next transaction.
     */
    'next'?: (_holdfast_v1_TransactionRef | null);
    /**
     * The transaction is committed, but a partition could not be reached in time. Its
     * readers see the records when it is available again.
     */
    'pending'?: (boolean);
}
export interface CommitTransactionResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * For the next transaction.
     */
    'next': (_holdfast_v1_TransactionRef__Output | null);
    /**
     * The transaction is committed, but a partition could not be reached in time. Its
     * readers see the records when it is available again.
     */
    'pending': (boolean);
}
