import type { Long } from '@grpc/proto-loader';
export interface ExpireTransactionRequest {
    'id'?: (string);
    /**
     * Aborts only the transaction with this Transaction.number. 0: the one that is open.
     */
    'number'?: (number | string | Long);
}
export interface ExpireTransactionRequest__Output {
    'id': (string);
    /**
     * Aborts only the transaction with this Transaction.number. 0: the one that is open.
     */
    'number': (number);
}
