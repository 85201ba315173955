import type { StoredRecord as _holdfast_v1_StoredRecord, StoredRecord__Output as _holdfast_v1_StoredRecord__Output } from '../../holdfast/v1/StoredRecord';
import type { DeletedRecords as _holdfast_v1_DeletedRecords, DeletedRecords__Output as _holdfast_v1_DeletedRecords__Output } from '../../holdfast/v1/DeletedRecords';
import type { Assignment as _holdfast_v1_Assignment, Assignment__Output as _holdfast_v1_Assignment__Output } from '../../holdfast/v1/Assignment';
import type { Rewound as _holdfast_v1_Rewound, Rewound__Output as _holdfast_v1_Rewound__Output } from '../../holdfast/v1/Rewound';
import type { Long } from '@grpc/proto-loader';
/**
 * The node sends a response at least every 5 s, if need be one without records.
 */
export interface ConsumeResponse {
    /**
     * Only in the first response, which says that the member has joined.
     */
    'memberId'?: (string);
    /**
     * Of `records` or `deleted`.
     */
    'topic'?: (string);
    /**
     * Of one partition.
     */
    'records'?: (_holdfast_v1_StoredRecord)[];
    /**
     * Of that partition. See Ownership.
     */
    'ownershipEpoch'?: (number | string | Long);
    /**
     * The first so many records of this stream need no further commit. The group delivers
     * them again only after a seek.
     */
    'committed'?: (number | string | Long);
    'deleted'?: (_holdfast_v1_DeletedRecords | null);
    /**
     * See ConsumeOpen.assignments.
     */
    'assignment'?: (_holdfast_v1_Assignment | null);
    'rewound'?: (_holdfast_v1_Rewound | null);
}
/**
 * The node sends a response at least every 5 s, if need be one without records.
 */
export interface ConsumeResponse__Output {
    /**
     * Only in the first response, which says that the member has joined.
     */
    'memberId': (string);
    /**
     * Of `records` or `deleted`.
     */
    'topic': (string);
    /**
     * Of one partition.
     */
    'records': (_holdfast_v1_StoredRecord__Output)[];
    /**
     * Of that partition. See Ownership.
     */
    'ownershipEpoch': (number);
    /**
     * The first so many records of this stream need no further commit. The group delivers
     * them again only after a seek.
     */
    'committed': (number);
    'deleted': (_holdfast_v1_DeletedRecords__Output | null);
    /**
     * See ConsumeOpen.assignments.
     */
    'assignment': (_holdfast_v1_Assignment__Output | null);
    'rewound': (_holdfast_v1_Rewound__Output | null);
}
