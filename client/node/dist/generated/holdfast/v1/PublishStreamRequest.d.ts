import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Sequence as _holdfast_v1_Sequence, Sequence__Output as _holdfast_v1_Sequence__Output } from '../../holdfast/v1/Sequence';
import type { TransactionRef as _holdfast_v1_TransactionRef, TransactionRef__Output as _holdfast_v1_TransactionRef__Output } from '../../holdfast/v1/TransactionRef';
import type { Long } from '@grpc/proto-loader';
export interface PublishStreamRequest {
    /**
     * Chosen by the client. The response has the same.
     */
    'correlationId'?: (number | string | Long);
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * One record batch, format version 2 (docs/formats/record-batch.md), no larger
     * than the node's batch limit. Its producer fields must agree with `sequence`.
     */
    'batch'?: (Buffer | Uint8Array | string);
    'sequence'?: (_holdfast_v1_Sequence | null);
    'expectedOffset'?: (number | string | Long);
    /**
     * Each record of the batch has a header holdfast-deliver-at-ms (milliseconds
     * since 1970, in decimal) and is scheduled for then, or has holdfast-prepared-by and is
     * prepared (see Record.prepared_by). Not with `expected_offset`.
     */
    'scheduled'?: (boolean);
    /**
     * See PublishRequest.
     */
    'keysVersion'?: (number | string | Long);
    /**
     * See PublishRequest.
     */
    'transaction'?: (_holdfast_v1_TransactionRef | null);
    '_expectedOffset'?: "expectedOffset";
    '_keysVersion'?: "keysVersion";
}
export interface PublishStreamRequest__Output {
    /**
     * Chosen by the client. The response has the same.
     */
    'correlationId': (number);
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * One record batch, format version 2 (docs/formats/record-batch.md), no larger
     * than the node's batch limit. Its producer fields must agree with `sequence`.
     */
    'batch': (Buffer);
    'sequence': (_holdfast_v1_Sequence__Output | null);
    'expectedOffset'?: (number);
    /**
     * Each record of the batch has a header holdfast-deliver-at-ms (milliseconds
     * since 1970, in decimal) and is scheduled for then, or has holdfast-prepared-by and is
     * prepared (see Record.prepared_by). Not with `expected_offset`.
     */
    'scheduled': (boolean);
    /**
     * See PublishRequest.
     */
    'keysVersion'?: (number);
    /**
     * See PublishRequest.
     */
    'transaction': (_holdfast_v1_TransactionRef__Output | null);
}
