/**
 * Whether a write that failed has taken effect.
 */
export declare const WriteOutcome: {
    readonly WRITE_OUTCOME_UNSPECIFIED: "WRITE_OUTCOME_UNSPECIFIED";
    /**
     * Nothing was written.
     */
    readonly WRITE_OUTCOME_NOT_APPLIED: "WRITE_OUTCOME_NOT_APPLIED";
    /**
     * The write may have taken effect, or may still do so. A retry with a producer id
     * or a message id does not store a record twice.
     */
    readonly WRITE_OUTCOME_UNKNOWN: "WRITE_OUTCOME_UNKNOWN";
    /**
     * The write took effect.
     */
    readonly WRITE_OUTCOME_APPLIED: "WRITE_OUTCOME_APPLIED";
};
/**
 * Whether a write that failed has taken effect.
 */
export type WriteOutcome = 'WRITE_OUTCOME_UNSPECIFIED' | 0
/**
 * Nothing was written.
 */
 | 'WRITE_OUTCOME_NOT_APPLIED' | 1
/**
 * The write may have taken effect, or may still do so. A retry with a producer id
 * or a message id does not store a record twice.
 */
 | 'WRITE_OUTCOME_UNKNOWN' | 2
/**
 * The write took effect.
 */
 | 'WRITE_OUTCOME_APPLIED' | 3;
/**
 * Whether a write that failed has taken effect.
 */
export type WriteOutcome__Output = typeof WriteOutcome[keyof typeof WriteOutcome];
