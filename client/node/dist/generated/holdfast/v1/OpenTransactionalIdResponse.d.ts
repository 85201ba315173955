import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface OpenTransactionalIdResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'transaction'?: (_holdfast_v1_TransactionRef | null);
}
export interface OpenTransactionalIdResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
}
