import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
export interface SettleResult {
    /**
     * Absent: the settlement took effect, now or by an earlier request with the same
     * outcome.
     * LEASE_LOST: the lease ended in another way. ItemError.outcome is NOT_APPLIED if
     * this lease did not settle the record with the requested outcome, and UNKNOWN if
     * the partition has forgotten how the lease ended.
     * LEASE_TOTAL_REACHED: the lease is live, but cannot be extended further.
     * INVALID_REQUEST: the token is not one of this group.
     */
    'error'?: (_holdfast_v1_ItemError | null);
}
export interface SettleResult__Output {
    /**
     * Absent: the settlement took effect, now or by an earlier request with the same
     * outcome.
     * LEASE_LOST: the lease ended in another way. ItemError.outcome is NOT_APPLIED if
     * this lease did not settle the record with the requested outcome, and UNKNOWN if
     * the partition has forgotten how the lease ended.
     * LEASE_TOTAL_REACHED: the lease is live, but cannot be extended further.
     * INVALID_REQUEST: the token is not one of this group.
     */
    'error': (_holdfast_v1_ItemError__Output | null);
}
