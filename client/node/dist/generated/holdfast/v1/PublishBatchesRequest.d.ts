import type { PublishStreamRequest as _holdfast_v1_PublishStreamRequest, PublishStreamRequest__Output as _holdfast_v1_PublishStreamRequest__Output } from '../../holdfast/v1/PublishStreamRequest';
export interface PublishBatchesRequest {
    /**
     * At most 256, for any partitions that the node leads. The node stores or
     * refuses each batch independently of the others.
     */
    'batches'?: (_holdfast_v1_PublishStreamRequest)[];
}
export interface PublishBatchesRequest__Output {
    /**
     * At most 256, for any partitions that the node leads. The node stores or
     * refuses each batch independently of the others.
     */
    'batches': (_holdfast_v1_PublishStreamRequest__Output)[];
}
