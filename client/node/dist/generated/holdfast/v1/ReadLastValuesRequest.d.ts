import type { TopicPartition as _holdfast_v1_TopicPartition, TopicPartition__Output as _holdfast_v1_TopicPartition__Output } from '../../holdfast/v1/TopicPartition';
import type { ReadConsistency as _holdfast_v1_ReadConsistency, ReadConsistency__Output as _holdfast_v1_ReadConsistency__Output } from '../../holdfast/v1/ReadConsistency';
import type { Long } from '@grpc/proto-loader';
export interface ReadLastValuesRequest {
    'partition'?: (_holdfast_v1_TopicPartition | null);
    /**
     * At most 1,000 filters. Empty: all subjects.
     */
    'subjects'?: (string)[];
    /**
     * 0: 1,000, which is also the most. A page can have fewer records, or none.
     */
    'pageSize'?: (number);
    /**
     * From the page before, of any replica. Empty: the first page.
     */
    'pageToken'?: (string);
    'consistency'?: (_holdfast_v1_ReadConsistency | null);
    /**
     * Only records before this offset count. Absent, or beyond the end: all records.
     * Ignored with a page token.
     */
    'untilOffset'?: (number | string | Long);
    /**
     * Only subjects after this one. Ignored with a page token.
     */
    'afterSubject'?: (string);
    '_untilOffset'?: "untilOffset";
}
export interface ReadLastValuesRequest__Output {
    'partition': (_holdfast_v1_TopicPartition__Output | null);
    /**
     * At most 1,000 filters. Empty: all subjects.
     */
    'subjects': (string)[];
    /**
     * 0: 1,000, which is also the most. A page can have fewer records, or none.
     */
    'pageSize': (number);
    /**
     * From the page before, of any replica. Empty: the first page.
     */
    'pageToken': (string);
    'consistency': (_holdfast_v1_ReadConsistency__Output | null);
    /**
     * Only records before this offset count. Absent, or beyond the end: all records.
     * Ignored with a page token.
     */
    'untilOffset'?: (number);
    /**
     * Only subjects after this one. Ignored with a page token.
     */
    'afterSubject': (string);
}
