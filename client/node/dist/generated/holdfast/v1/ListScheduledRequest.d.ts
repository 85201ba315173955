import type { ScheduledKind as _holdfast_v1_ScheduledKind, ScheduledKind__Output as _holdfast_v1_ScheduledKind__Output } from '../../holdfast/v1/ScheduledKind';
export interface ListScheduledRequest {
    'topic'?: (string);
    /**
     * Absent: all partitions.
     */
    'partition'?: (number);
    /**
     * Records of a page. 0: 100. At most 1,000; a page has fewer if they are large.
     */
    'pageSize'?: (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken'?: (string);
    'kind'?: (_holdfast_v1_ScheduledKind);
    '_partition'?: "partition";
}
export interface ListScheduledRequest__Output {
    'topic': (string);
    /**
     * Absent: all partitions.
     */
    'partition'?: (number);
    /**
     * Records of a page. 0: 100. At most 1,000; a page has fewer if they are large.
     */
    'pageSize': (number);
    /**
     * From the page before. Empty: the first page.
     */
    'pageToken': (string);
    'kind': (_holdfast_v1_ScheduledKind__Output);
}
