/**
 * What to do with a leased record.
 */
export declare const Outcome: {
    readonly OUTCOME_UNSPECIFIED: "OUTCOME_UNSPECIFIED";
    /**
     * The record was processed. It is never delivered to this group again.
     */
    readonly OUTCOME_ACCEPT: "OUTCOME_ACCEPT";
    /**
     * The record was not processed. It is delivered again at once, and no failure is
     * counted.
     */
    readonly OUTCOME_RELEASE: "OUTCOME_RELEASE";
    /**
     * The record failed. It is delivered again after `delay`. If it has failed
     * failures_max times, it becomes a dead letter instead.
     */
    readonly OUTCOME_RETRY: "OUTCOME_RETRY";
    /**
     * The record failed and cannot succeed later. It becomes a dead letter at once.
     */
    readonly OUTCOME_REJECT: "OUTCOME_REJECT";
    /**
     * The member needs more time. The lease ends `delay` from now, but at the latest
     * when it has lasted for the lease_total_max of the group.
     */
    readonly OUTCOME_EXTEND: "OUTCOME_EXTEND";
};
/**
 * What to do with a leased record.
 */
export type Outcome = 'OUTCOME_UNSPECIFIED' | 0
/**
 * The record was processed. It is never delivered to this group again.
 */
 | 'OUTCOME_ACCEPT' | 1
/**
 * The record was not processed. It is delivered again at once, and no failure is
 * counted.
 */
 | 'OUTCOME_RELEASE' | 2
/**
 * The record failed. It is delivered again after `delay`. If it has failed
 * failures_max times, it becomes a dead letter instead.
 */
 | 'OUTCOME_RETRY' | 3
/**
 * The record failed and cannot succeed later. It becomes a dead letter at once.
 */
 | 'OUTCOME_REJECT' | 4
/**
 * The member needs more time. The lease ends `delay` from now, but at the latest
 * when it has lasted for the lease_total_max of the group.
 */
 | 'OUTCOME_EXTEND' | 5;
/**
 * What to do with a leased record.
 */
export type Outcome__Output = typeof Outcome[keyof typeof Outcome];
