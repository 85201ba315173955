import type { Ownership as _holdfast_v1_Ownership, Ownership__Output as _holdfast_v1_Ownership__Output } from '../../holdfast/v1/Ownership';
import type { Long } from '@grpc/proto-loader';
export interface OffsetCommit {
    'ownership'?: (_holdfast_v1_Ownership | null);
    /**
     * The next offset to process.
     */
    'offset'?: (number | string | Long);
}
export interface OffsetCommit__Output {
    'ownership': (_holdfast_v1_Ownership__Output | null);
    /**
     * The next offset to process.
     */
    'offset': (number);
}
