import type { StoredRecord as _holdfast_v1_StoredRecord, StoredRecord__Output as _holdfast_v1_StoredRecord__Output } from '../../holdfast/v1/StoredRecord';
import type { DeletedRecords as _holdfast_v1_DeletedRecords, DeletedRecords__Output as _holdfast_v1_DeletedRecords__Output } from '../../holdfast/v1/DeletedRecords';
import type { Long } from '@grpc/proto-loader';
/**
 * The node sends a response at least every 5 s, if need be an empty one.
 */
export interface FollowResponse {
    /**
     * Of one partition.
     */
    'records'?: (_holdfast_v1_StoredRecord)[];
    /**
     * Where partitions continue after this response. The first response has all partitions.
     */
    'nextOffsets'?: ({
        [key: number]: number | string | Long;
    });
    'topicId'?: (number | string | Long);
    'deleted'?: (_holdfast_v1_DeletedRecords | null);
}
/**
 * The node sends a response at least every 5 s, if need be an empty one.
 */
export interface FollowResponse__Output {
    /**
     * Of one partition.
     */
    'records': (_holdfast_v1_StoredRecord__Output)[];
    /**
     * Where partitions continue after this response. The first response has all partitions.
     */
    'nextOffsets': ({
        [key: number]: number;
    });
    'topicId': (number);
    'deleted': (_holdfast_v1_DeletedRecords__Output | null);
}
