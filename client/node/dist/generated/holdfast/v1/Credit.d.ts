import type { Long } from '@grpc/proto-loader';
/**
 * Permits the node to send this much more on a stream. Each credit is added to the
 * unused rest of the earlier ones.
 */
export interface Credit {
    'records'?: (number);
    'bytes'?: (number | string | Long);
}
/**
 * Permits the node to send this much more on a stream. Each credit is added to the
 * unused rest of the earlier ones.
 */
export interface Credit__Output {
    'records': (number);
    'bytes': (number);
}
