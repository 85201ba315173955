export interface DecodeValuesRequest {
    /**
     * Whole keys or values of records. At most 1,000.
     */
    'values'?: (Buffer | Uint8Array | string)[];
}
export interface DecodeValuesRequest__Output {
    /**
     * Whole keys or values of records. At most 1,000.
     */
    'values': (Buffer)[];
}
