export declare const TransactionResult: {
    /**
     * No transaction has ended since the id was opened.
     */
    readonly TRANSACTION_RESULT_UNSPECIFIED: "TRANSACTION_RESULT_UNSPECIFIED";
    readonly TRANSACTION_RESULT_COMMITTED: "TRANSACTION_RESULT_COMMITTED";
    readonly TRANSACTION_RESULT_ABORTED: "TRANSACTION_RESULT_ABORTED";
    /**
     * Aborted by its timeout, or by an operator.
     */
    readonly TRANSACTION_RESULT_EXPIRED: "TRANSACTION_RESULT_EXPIRED";
};
export type TransactionResult = 
/**
 * No transaction has ended since the id was opened.
 */
'TRANSACTION_RESULT_UNSPECIFIED' | 0 | 'TRANSACTION_RESULT_COMMITTED' | 1 | 'TRANSACTION_RESULT_ABORTED' | 2
/**
 * Aborted by its timeout, or by an operator.
 */
 | 'TRANSACTION_RESULT_EXPIRED' | 3;
export type TransactionResult__Output = typeof TransactionResult[keyof typeof TransactionResult];
