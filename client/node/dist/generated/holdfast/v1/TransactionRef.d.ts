import type { Long } from '@grpc/proto-loader';
/**
 * Names a transaction. TransactionService returns it; send it back unchanged.
 */
export interface TransactionRef {
    /**
     * The transactional id.
     */
    'id'?: (string);
    'producerId'?: (number | string | Long);
    'epoch'?: (number);
    /**
     * For gateways whose clients cannot take a new epoch after each transaction. A
     * partition or group then accepts writes only after AddParticipants, and a late
     * request can become part of the next transaction.
     */
    'keepsEpoch'?: (boolean);
}
/**
 * Names a transaction. TransactionService returns it; send it back unchanged.
 */
export interface TransactionRef__Output {
    /**
     * The transactional id.
     */
    'id': (string);
    'producerId': (number);
    'epoch': (number);
    /**
     * For gateways whose clients cannot take a new epoch after each transaction. A
     * partition or group then accepts writes only after AddParticipants, and a late
     * request can become part of the next transaction.
     */
    'keepsEpoch': (boolean);
}
