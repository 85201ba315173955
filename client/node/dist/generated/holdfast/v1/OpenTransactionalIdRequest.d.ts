import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface OpenTransactionalIdRequest {
    /**
     * 1 to 250 characters. Permissions treat it as the name of a producer.
     */
    'id'?: (string);
    /**
     * A transaction is aborted if it is open for this long. From 1 ms to the nodes'
     * transactions.timeout-max. Absent: 60 s.
     *
     * The abort needs a majority of the id's shard and of each partition. A coordinator
     * whose clock jumps forward aborts early. None aborts later than one timeout after it
     * took over.
     */
    'timeout'?: (_google_protobuf_Duration | null);
    /**
     * Set by an instance that has the id already and needs a new epoch. The call then
     * fails with PRODUCER_FENCED if another instance has taken the id over.
     */
    'current'?: (_holdfast_v1_TransactionRef | null);
}
export interface OpenTransactionalIdRequest__Output {
    /**
     * 1 to 250 characters. Permissions treat it as the name of a producer.
     */
    'id': (string);
    /**
     * A transaction is aborted if it is open for this long. From 1 ms to the nodes'
     * transactions.timeout-max. Absent: 60 s.
     *
     * The abort needs a majority of the id's shard and of each partition. A coordinator
     * whose clock jumps forward aborts early. None aborts later than one timeout after it
     * took over.
     */
    'timeout': (_google_protobuf_Duration__Output | null);
    /**
     * Set by an instance that has the id already and needs a new epoch. The call then
     * fails with PRODUCER_FENCED if another instance has taken the id over.
     */
    'current': (_holdfast_v1_TransactionRef__Output | null);
}
