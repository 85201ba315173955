import type { TransactionState as _holdfast_v1_TransactionState, TransactionState__Output as _holdfast_v1_TransactionState__Output } from '../../holdfast/v1/TransactionState';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { Timestamp as _google_protobuf_Timestamp, Timestamp__Output as _google_protobuf_Timestamp__Output } from '../../google/protobuf/Timestamp';
import type { TransactionResult as _holdfast_v1_TransactionResult, TransactionResult__Output as _holdfast_v1_TransactionResult__Output } from '../../holdfast/v1/TransactionResult';
import type { Long } from '@grpc/proto-loader';
/**
 * A transactional id and its active transaction.
 */
export interface Transaction {
    'id'?: (string);
    'producerId'?: (number | string | Long);
    'epoch'?: (number);
    'state'?: (_holdfast_v1_TransactionState);
    'timeout'?: (_google_protobuf_Duration | null);
    /**
     * Identifies the active transaction among those of its id. 0 if the id is idle.
     */
    'number'?: (number | string | Long);
    /**
     * When the active transaction began.
     */
    'beginTime'?: (_google_protobuf_Timestamp | null);
    /**
     * Number of partitions, and of shards of consumer groups, in the active transaction.
     */
    'participants'?: (number);
    /**
     * How the last transaction ended.
     */
    'lastResult'?: (_holdfast_v1_TransactionResult);
    /**
     * When the id was last used.
     */
    'useTime'?: (_google_protobuf_Timestamp | null);
    /**
     * The node that coordinates the id.
     */
    'coordinatorNode'?: (number);
}
/**
 * A transactional id and its active transaction.
 */
export interface Transaction__Output {
    'id': (string);
    'producerId': (number);
    'epoch': (number);
    'state': (_holdfast_v1_TransactionState__Output);
    'timeout': (_google_protobuf_Duration__Output | null);
    /**
     * Identifies the active transaction among those of its id. 0 if the id is idle.
     */
    'number': (number);
    /**
     * When the active transaction began.
     */
    'beginTime': (_google_protobuf_Timestamp__Output | null);
    /**
     * Number of partitions, and of shards of consumer groups, in the active transaction.
     */
    'participants': (number);
    /**
     * How the last transaction ended.
     */
    'lastResult': (_holdfast_v1_TransactionResult__Output);
    /**
     * When the id was last used.
     */
    'useTime': (_google_protobuf_Timestamp__Output | null);
    /**
     * The node that coordinates the id.
     */
    'coordinatorNode': (number);
}
