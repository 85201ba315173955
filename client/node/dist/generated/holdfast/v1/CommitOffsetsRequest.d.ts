import type { OffsetCommit as _holdfast_v1_OffsetCommit, OffsetCommit__Output as _holdfast_v1_OffsetCommit__Output } from '../../holdfast/v1/OffsetCommit';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
export interface CommitOffsetsRequest {
    'group'?: (string);
    'memberId'?: (string);
    'offsets'?: (_holdfast_v1_OffsetCommit)[];
    /**
     * The offsets count only if this transaction commits. If one of them fails, abort
     * the transaction.
     *
     * They count even if the member has left by then. A seek, a deletion of the group, or a
     * commit of Kafka's protocol replaces them.
     */
    'transaction'?: (_holdfast_v1_TransactionRef | null);
}
export interface CommitOffsetsRequest__Output {
    'group': (string);
    'memberId': (string);
    'offsets': (_holdfast_v1_OffsetCommit__Output)[];
    /**
     * The offsets count only if this transaction commits. If one of them fails, abort
     * the transaction.
     *
     * They count even if the member has left by then. A seek, a deletion of the group, or a
     * commit of Kafka's protocol replaces them.
     */
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
}
