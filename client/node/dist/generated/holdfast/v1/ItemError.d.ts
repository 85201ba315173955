import type { ErrorReason as _holdfast_v1_ErrorReason, ErrorReason__Output as _holdfast_v1_ErrorReason__Output } from '../../holdfast/v1/ErrorReason';
import type { WriteOutcome as _holdfast_v1_WriteOutcome, WriteOutcome__Output as _holdfast_v1_WriteOutcome__Output } from '../../holdfast/v1/WriteOutcome';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
/**
 * Why a request, or one item of it, failed. A failed call has the same in
 * google.rpc.ErrorInfo: the reason without its prefix, the outcome as metadata
 * "outcome", and for NOT_LEADER also "leader_node" and "leader_address". If the
 * outcome is unknown, the code of the call is UNKNOWN, so that proxies and gRPC
 * clients do not retry it by themselves.
 */
export interface ItemError {
    'reason'?: (_holdfast_v1_ErrorReason);
    /**
     * Begins with what to do.
     */
    'message'?: (string);
    'outcome'?: (_holdfast_v1_WriteOutcome);
    /**
     * Wait at least for this time before you send the same request again. Each
     * temporary failure has it; 0 leaves the pause to you.
     */
    'retryAfter'?: (_google_protobuf_Duration | null);
    'metadata'?: ({
        [key: string]: string;
    });
}
/**
 * Why a request, or one item of it, failed. A failed call has the same in
 * google.rpc.ErrorInfo: the reason without its prefix, the outcome as metadata
 * "outcome", and for NOT_LEADER also "leader_node" and "leader_address". If the
 * outcome is unknown, the code of the call is UNKNOWN, so that proxies and gRPC
 * clients do not retry it by themselves.
 */
export interface ItemError__Output {
    'reason': (_holdfast_v1_ErrorReason__Output);
    /**
     * Begins with what to do.
     */
    'message': (string);
    'outcome': (_holdfast_v1_WriteOutcome__Output);
    /**
     * Wait at least for this time before you send the same request again. Each
     * temporary failure has it; 0 leaves the pause to you.
     */
    'retryAfter': (_google_protobuf_Duration__Output | null);
    'metadata': ({
        [key: string]: string;
    });
}
