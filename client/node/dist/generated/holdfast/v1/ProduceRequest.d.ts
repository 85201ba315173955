import type { Record as _holdfast_v1_Record, Record__Output as _holdfast_v1_Record__Output } from '../../holdfast/v1/Record';
import type { Long } from '@grpc/proto-loader';
export interface ProduceRequest {
    'topic'?: (string);
    /**
     * From the latest response. Empty: the node stores nothing, and returns a new producer.
     * After TOPIC_DELETED, a new producer can write to a new topic with the same name.
     */
    'producer'?: (Buffer | Uint8Array | string);
    /**
     * Higher than in the producer's previous request, by at most 1,000,000. The cluster takes
     * a request with the same sequence for a retry, and does not compare the records.
     */
    'sequence'?: (number | string | Long);
    /**
     * About 1 MiB is a good size. Records and headers together can be 65,536.
     */
    'records'?: (_holdfast_v1_Record)[];
    /**
     * An earlier attempt of this request may have reached a node.
     */
    'isRetry'?: (boolean);
}
export interface ProduceRequest__Output {
    'topic': (string);
    /**
     * From the latest response. Empty: the node stores nothing, and returns a new producer.
     * After TOPIC_DELETED, a new producer can write to a new topic with the same name.
     */
    'producer': (Buffer);
    /**
     * Higher than in the producer's previous request, by at most 1,000,000. The cluster takes
     * a request with the same sequence for a retry, and does not compare the records.
     */
    'sequence': (number);
    /**
     * About 1 MiB is a good size. Records and headers together can be 65,536.
     */
    'records': (_holdfast_v1_Record__Output)[];
    /**
     * An earlier attempt of this request may have reached a node.
     */
    'isRetry': (boolean);
}
