import type { Settlement as _holdfast_v1_Settlement, Settlement__Output as _holdfast_v1_Settlement__Output } from '../../holdfast/v1/Settlement';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface SettleRequest {
    'topic'?: (string);
    'group'?: (string);
    'settlements'?: (_holdfast_v1_Settlement)[];
    /**
     * The records are accepted if this transaction commits, and released if it aborts.
     * Their leases do not expire until then. Only with OUTCOME_ACCEPT. If a settlement
     * fails, abort the transaction.
     */
    'transaction'?: (_holdfast_v1_TransactionRef | null);
}
export interface SettleRequest__Output {
    'topic': (string);
    'group': (string);
    'settlements': (_holdfast_v1_Settlement__Output)[];
    /**
     * The records are accepted if this transaction commits, and released if it aborts.
     * Their leases do not expire until then. Only with OUTCOME_ACCEPT. If a settlement
     * fails, abort the transaction.
     */
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
}
