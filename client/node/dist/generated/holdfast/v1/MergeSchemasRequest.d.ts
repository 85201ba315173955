export interface MergeSchemasRequest {
    /**
     * Values of records of the topic holdfast-schemas, each after those that it needs. At
     * most 128, which must fit one batch.
     */
    'rows'?: (Buffer | Uint8Array | string)[];
}
export interface MergeSchemasRequest__Output {
    /**
     * Values of records of the topic holdfast-schemas, each after those that it needs. At
     * most 128, which must fit one batch.
     */
    'rows': (Buffer)[];
}
