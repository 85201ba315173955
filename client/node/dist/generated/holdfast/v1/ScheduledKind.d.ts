export declare const ScheduledKind: {
    /**
     * Same as TIMED.
     */
    readonly SCHEDULED_KIND_UNSPECIFIED: "SCHEDULED_KIND_UNSPECIFIED";
    /**
     * Records that wait for their time.
     */
    readonly SCHEDULED_KIND_TIMED: "SCHEDULED_KIND_TIMED";
    /**
     * Records that wait for a decision.
     */
    readonly SCHEDULED_KIND_PREPARED: "SCHEDULED_KIND_PREPARED";
    readonly SCHEDULED_KIND_ALL: "SCHEDULED_KIND_ALL";
};
export type ScheduledKind = 
/**
 * Same as TIMED.
 */
'SCHEDULED_KIND_UNSPECIFIED' | 0
/**
 * Records that wait for their time.
 */
 | 'SCHEDULED_KIND_TIMED' | 1
/**
 * Records that wait for a decision.
 */
 | 'SCHEDULED_KIND_PREPARED' | 2 | 'SCHEDULED_KIND_ALL' | 3;
export type ScheduledKind__Output = typeof ScheduledKind[keyof typeof ScheduledKind];
