import type { ResponseHeader as _holdfast_v1_ResponseHeader, ResponseHeader__Output as _holdfast_v1_ResponseHeader__Output } from '../../holdfast/v1/ResponseHeader';
import type { Long } from '@grpc/proto-loader';
export interface DescribeProducerResponse {
    'header'?: (_holdfast_v1_ResponseHeader | null);
    /**
     * False: the partition has no batch of the producer, or has forgotten it after a
     * long time.
     */
    'known'?: (boolean);
    'epoch'?: (number);
    /**
     * Sequence that the next batch must start with.
     */
    'nextSequence'?: (number | string | Long);
    /**
     * Offset of the last record of the producer in this partition.
     */
    'lastOffset'?: (number | string | Long);
}
export interface DescribeProducerResponse__Output {
    'header': (_holdfast_v1_ResponseHeader__Output | null);
    /**
     * False: the partition has no batch of the producer, or has forgotten it after a
     * long time.
     */
    'known': (boolean);
    'epoch': (number);
    /**
     * Sequence that the next batch must start with.
     */
    'nextSequence': (number);
    /**
     * Offset of the last record of the producer in this partition.
     */
    'lastOffset': (number);
}
