import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Transaction as _holdfast_v1_Transaction, Transaction__Output as _holdfast_v1_Transaction__Output } from '../../holdfast/v1/Transaction';
export interface ListTransactionsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * By id.
     */
    'transactions'?: (_holdfast_v1_Transaction)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken'?: (string);
}
export interface ListTransactionsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * By id.
     */
    'transactions': (_holdfast_v1_Transaction__Output)[];
    /**
     * Empty: this was the last page.
     */
    'nextPageToken': (string);
}
