import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
import type { ReadConsistency as _holdfast_v1_ReadConsistency, ReadConsistency__Output as _holdfast_v1_ReadConsistency__Output } from '../../holdfast/v1/ReadConsistency';
import type { ReadFormat as _holdfast_v1_ReadFormat, ReadFormat__Output as _holdfast_v1_ReadFormat__Output } from '../../holdfast/v1/ReadFormat';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { RackPreference as _holdfast_v1_RackPreference, RackPreference__Output as _holdfast_v1_RackPreference__Output } from '../../holdfast/v1/RackPreference';
import type { Long } from '@grpc/proto-loader';
export interface ReadRequest {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    'start'?: (_holdfast_v1_Start | null);
    /**
     * Stop before this offset.
     */
    'untilOffset'?: (number | string | Long);
    /**
     * Limits of the response. 0: the node's default. The response has at least one
     * record or batch if there is one.
     */
    'recordsMax'?: (number);
    'bytesMax'?: (number | string | Long);
    'consistency'?: (_holdfast_v1_ReadConsistency | null);
    'format'?: (_holdfast_v1_ReadFormat);
    /**
     * How long to wait at the end of the log. Absent: do not wait.
     */
    'wait'?: (_google_protobuf_Duration | null);
    /**
     * Also read the records of open transactions, which may still be aborted. Otherwise
     * the log ends before the first record of the oldest open transaction.
     */
    'uncommitted'?: (boolean);
    /**
     * Only records whose subject matches one of these filters, at most 1,000. Not with
     * READ_FORMAT_BATCHES. A response can be empty although later records match: continue
     * at next_offset. Empty: all records.
     *
     * Nodes index the topics that list subjects, and scan other topics. They also scan if
     * the index lags or is damaged, so the index never changes an answer.
     */
    'subjects'?: (string)[];
    /**
     * Only for ReadStream.
     */
    'rack'?: (_holdfast_v1_RackPreference | null);
    '_untilOffset'?: "untilOffset";
}
export interface ReadRequest__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    'start': (_holdfast_v1_Start__Output | null);
    /**
     * Stop before this offset.
     */
    'untilOffset'?: (number);
    /**
     * Limits of the response. 0: the node's default. The response has at least one
     * record or batch if there is one.
     */
    'recordsMax': (number);
    'bytesMax': (number);
    'consistency': (_holdfast_v1_ReadConsistency__Output | null);
    'format': (_holdfast_v1_ReadFormat__Output);
    /**
     * How long to wait at the end of the log. Absent: do not wait.
     */
    'wait': (_google_protobuf_Duration__Output | null);
    /**
     * Also read the records of open transactions, which may still be aborted. Otherwise
     * the log ends before the first record of the oldest open transaction.
     */
    'uncommitted': (boolean);
    /**
     * Only records whose subject matches one of these filters, at most 1,000. Not with
     * READ_FORMAT_BATCHES. A response can be empty although later records match: continue
     * at next_offset. Empty: all records.
     *
     * Nodes index the topics that list subjects, and scan other topics. They also scan if
     * the index lags or is damaged, so the index never changes an answer.
     */
    'subjects': (string)[];
    /**
     * Only for ReadStream.
     */
    'rack': (_holdfast_v1_RackPreference__Output | null);
}
