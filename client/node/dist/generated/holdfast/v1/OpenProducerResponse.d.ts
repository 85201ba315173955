import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Long } from '@grpc/proto-loader';
export interface OpenProducerResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    'producerId'?: (number | string | Long);
    'epoch'?: (number);
    /**
     * Only with `partition`: the highest number that is stored there, or -1.
     */
    'lastNumber'?: (number | string | Long);
    '_lastNumber'?: "lastNumber";
}
export interface OpenProducerResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    'producerId': (number);
    'epoch': (number);
    /**
     * Only with `partition`: the highest number that is stored there, or -1.
     */
    'lastNumber'?: (number);
}
