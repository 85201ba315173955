import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { PartitionOffset as _holdfast_v1_PartitionOffset, PartitionOffset__Output as _holdfast_v1_PartitionOffset__Output } from '../../holdfast/v1/PartitionOffset';
export interface LookupOffsetsResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * One per partition, in the order of the request.
     */
    'offsets'?: (_holdfast_v1_PartitionOffset)[];
}
export interface LookupOffsetsResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * One per partition, in the order of the request.
     */
    'offsets': (_holdfast_v1_PartitionOffset__Output)[];
}
