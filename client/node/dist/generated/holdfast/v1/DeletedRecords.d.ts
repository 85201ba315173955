import type { Long } from '@grpc/proto-loader';
/**
 * Retention or a trim has deleted records before the client got them. The stream
 * continues after them.
 */
export interface DeletedRecords {
    'partition'?: (number);
    'fromOffset'?: (number | string | Long);
    /**
     * Exclusive.
     */
    'untilOffset'?: (number | string | Long);
}
/**
 * Retention or a trim has deleted records before the client got them. The stream
 * continues after them.
 */
export interface DeletedRecords__Output {
    'partition': (number);
    'fromOffset': (number);
    /**
     * Exclusive.
     */
    'untilOffset': (number);
}
