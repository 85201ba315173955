import type { BatchStored as _holdfast_v1_BatchStored, BatchStored__Output as _holdfast_v1_BatchStored__Output } from '../../holdfast/v1/BatchStored';
import type { ItemError as _holdfast_v1_ItemError, ItemError__Output as _holdfast_v1_ItemError__Output } from '../../holdfast/v1/ItemError';
import type { Long } from '@grpc/proto-loader';
export interface PublishStreamResponse {
    'correlationId'?: (number | string | Long);
    'stored'?: (_holdfast_v1_BatchStored | null);
    'error'?: (_holdfast_v1_ItemError | null);
    'outcome'?: "stored" | "error";
}
export interface PublishStreamResponse__Output {
    'correlationId': (number);
    'stored'?: (_holdfast_v1_BatchStored__Output | null);
    'error'?: (_holdfast_v1_ItemError__Output | null);
}
