import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { ProduceResult as _holdfast_v1_ProduceResult, ProduceResult__Output as _holdfast_v1_ProduceResult__Output } from '../../holdfast/v1/ProduceResult';
export interface ProduceResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * Opaque. Send it with the next request.
     */
    'producer'?: (Buffer | Uint8Array | string);
    /**
     * One per record, in order.
     */
    'results'?: (_holdfast_v1_ProduceResult)[];
}
export interface ProduceResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * Opaque. Send it with the next request.
     */
    'producer': (Buffer);
    /**
     * One per record, in order.
     */
    'results': (_holdfast_v1_ProduceResult__Output)[];
}
