export declare const ReadFormat: {
    /**
     * Same as RECORDS.
     */
    readonly READ_FORMAT_UNSPECIFIED: "READ_FORMAT_UNSPECIFIED";
    readonly READ_FORMAT_RECORDS: "READ_FORMAT_RECORDS";
    /**
     * Whole encoded batches, one after the other. The first may begin before the
     * requested offset: skip the records below it.
     */
    readonly READ_FORMAT_BATCHES: "READ_FORMAT_BATCHES";
};
export type ReadFormat = 
/**
 * Same as RECORDS.
 */
'READ_FORMAT_UNSPECIFIED' | 0 | 'READ_FORMAT_RECORDS' | 1
/**
 * Whole encoded batches, one after the other. The first may begin before the
 * requested offset: skip the records below it.
 */
 | 'READ_FORMAT_BATCHES' | 2;
export type ReadFormat__Output = typeof ReadFormat[keyof typeof ReadFormat];
