export declare const TransactionState: {
    readonly TRANSACTION_STATE_UNSPECIFIED: "TRANSACTION_STATE_UNSPECIFIED";
    /**
     * No transaction is active.
     */
    readonly TRANSACTION_STATE_IDLE: "TRANSACTION_STATE_IDLE";
    readonly TRANSACTION_STATE_OPEN: "TRANSACTION_STATE_OPEN";
    /**
     * The decision is final, and some participants do not know it yet.
     */
    readonly TRANSACTION_STATE_COMMITTING: "TRANSACTION_STATE_COMMITTING";
    readonly TRANSACTION_STATE_ABORTING: "TRANSACTION_STATE_ABORTING";
};
export type TransactionState = 'TRANSACTION_STATE_UNSPECIFIED' | 0
/**
 * No transaction is active.
 */
 | 'TRANSACTION_STATE_IDLE' | 1 | 'TRANSACTION_STATE_OPEN' | 2
/**
 * The decision is final, and some participants do not know it yet.
 */
 | 'TRANSACTION_STATE_COMMITTING' | 3 | 'TRANSACTION_STATE_ABORTING' | 4;
export type TransactionState__Output = typeof TransactionState[keyof typeof TransactionState];
