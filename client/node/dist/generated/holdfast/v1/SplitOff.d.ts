import type { Long } from '@grpc/proto-loader';
export interface SplitOff {
    'parent'?: (number);
    /**
     * The older records are before this offset of the parent.
     */
    'parentEnd'?: (number | string | Long);
}
export interface SplitOff__Output {
    'parent': (number);
    /**
     * The older records are before this offset of the parent.
     */
    'parentEnd': (number);
}
