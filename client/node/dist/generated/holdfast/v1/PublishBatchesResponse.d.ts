import type { PublishStreamResponse as _holdfast_v1_PublishStreamResponse, PublishStreamResponse__Output as _holdfast_v1_PublishStreamResponse__Output } from '../../holdfast/v1/PublishStreamResponse';
/**
 * The node answers the batches of a request together. If some take longer, it
 * answers the others first. A response can have results of several requests.
 */
export interface PublishBatchesResponse {
    'results'?: (_holdfast_v1_PublishStreamResponse)[];
}
/**
 * The node answers the batches of a request together. If some take longer, it
 * answers the others first. A response can have results of several requests.
 */
export interface PublishBatchesResponse__Output {
    'results': (_holdfast_v1_PublishStreamResponse__Output)[];
}
