import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
import type { Sequence as _holdfast_v1_Sequence, Sequence__Output as _holdfast_v1_Sequence__Output } from '../../holdfast/v1/Sequence';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
import type { Long } from '@grpc/proto-loader';
export interface PublishRequest {
    'topic'?: (string);
    'partition'?: (number);
    'records'?: (_holdfast_v1_Record)[];
    /**
     * Needs `partition`. Absent: a retry after an unknown outcome may store the
     * records twice.
     */
    'sequence'?: (_holdfast_v1_Sequence | null);
    /**
     * Needs `partition`. Append only if the log ends at this offset.
     */
    'expectedOffset'?: (number | string | Long);
    /**
     * Needs `partition`. Route.keys_version that the partition was chosen with: if
     * keys have moved to another partition since, the request fails with KEYS_MOVED.
     * Absent: no check.
     */
    'keysVersion'?: (number | string | Long);
    /**
     * See TopicPartition. Send it together with a sequence, which belongs to one
     * topic.
     */
    'topicId'?: (number | string | Long);
    /**
     * Readers see the records only if this transaction commits. A `sequence` must have
     * its producer id and epoch. Without one, abort the transaction if the outcome of
     * this request is unknown.
     */
    'transaction'?: (_holdfast_v1_TransactionRef | null);
    /**
     * Live subscribers do not get these records. Readers of the log do.
     *
     * Otherwise the leader sends them each record whose home is this topic, at most once: a
     * scheduled record when it is due, and a transaction after its commit. It sends no
     * restored or redriven records, and skips records when it is 10 s behind.
     */
    'skipLive'?: (boolean);
    /**
     * For one record of a stream: append it only if the last record of its subject has this
     * offset, or with -1 if there is none. Otherwise: EXPECTED_OFFSET_MISMATCH, with the
     * offset as the detail `actual`.
     */
    'expectedSubjectOffset'?: (number | string | Long);
    '_partition'?: "partition";
    '_expectedOffset'?: "expectedOffset";
    '_keysVersion'?: "keysVersion";
    '_expectedSubjectOffset'?: "expectedSubjectOffset";
}
export interface PublishRequest__Output {
    'topic': (string);
    'partition'?: (number);
    'records': (_holdfast_v1_Record__Output)[];
    /**
     * Needs `partition`. Absent: a retry after an unknown outcome may store the
     * records twice.
     */
    'sequence': (_holdfast_v1_Sequence__Output | null);
    /**
     * Needs `partition`. Append only if the log ends at this offset.
     */
    'expectedOffset'?: (number);
    /**
     * Needs `partition`. Route.keys_version that the partition was chosen with: if
     * keys have moved to another partition since, the request fails with KEYS_MOVED.
     * Absent: no check.
     */
    'keysVersion'?: (number);
    /**
     * See TopicPartition. Send it together with a sequence, which belongs to one
     * topic.
     */
    'topicId': (number);
    /**
     * Readers see the records only if this transaction commits. A `sequence` must have
     * its producer id and epoch. Without one, abort the transaction if the outcome of
     * this request is unknown.
     */
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
    /**
     * Live subscribers do not get these records. Readers of the log do.
     *
     * Otherwise the leader sends them each record whose home is this topic, at most once: a
     * scheduled record when it is due, and a transaction after its commit. It sends no
     * restored or redriven records, and skips records when it is 10 s behind.
     */
    'skipLive': (boolean);
    /**
     * For one record of a stream: append it only if the last record of its subject has this
     * offset, or with -1 if there is none. Otherwise: EXPECTED_OFFSET_MISMATCH, with the
     * offset as the detail `actual`.
     */
    'expectedSubjectOffset'?: (number);
}
