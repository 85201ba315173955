import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface CommitTransactionRequest {
    'transaction'?: (_holdfast_v1_TransactionRef | null);
}
export interface CommitTransactionRequest__Output {
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
}
