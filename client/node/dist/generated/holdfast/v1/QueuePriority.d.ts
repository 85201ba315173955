/**
 * Whether records with a higher priority are delivered before others. A weighted
 * group, and one with a filter, compares the first 20,000 deliverable records of a
 * partition.
 */
export declare const QueuePriority: {
    /**
     * Same as IGNORED.
     */
    readonly QUEUE_PRIORITY_UNSPECIFIED: "QUEUE_PRIORITY_UNSPECIFIED";
    /**
     * The priority has no effect.
     */
    readonly QUEUE_PRIORITY_IGNORED: "QUEUE_PRIORITY_IGNORED";
    /**
     * Records with the highest priority are delivered first. Lower priorities wait.
     */
    readonly QUEUE_PRIORITY_STRICT: "QUEUE_PRIORITY_STRICT";
    /**
     * Of each priority, the group delivers twice as many records as of the next lower
     * one.
     */
    readonly QUEUE_PRIORITY_WEIGHTED: "QUEUE_PRIORITY_WEIGHTED";
    /**
     * As a quorum queue of RabbitMQ 4. Priorities above 4 are high, among all records of a
     * partition. After two high records, the oldest record follows. Records that were
     * delivered before come first. Not with `subjects` or `priority_max`. `failures_max`
     * can exceed 1,000.
     */
    readonly QUEUE_PRIORITY_QUORUM: "QUEUE_PRIORITY_QUORUM";
};
/**
 * Whether records with a higher priority are delivered before others. A weighted
 * group, and one with a filter, compares the first 20,000 deliverable records of a
 * partition.
 */
export type QueuePriority = 
/**
 * Same as IGNORED.
 */
'QUEUE_PRIORITY_UNSPECIFIED' | 0
/**
 * The priority has no effect.
 */
 | 'QUEUE_PRIORITY_IGNORED' | 1
/**
 * Records with the highest priority are delivered first. Lower priorities wait.
 */
 | 'QUEUE_PRIORITY_STRICT' | 2
/**
 * Of each priority, the group delivers twice as many records as of the next lower
 * one.
 */
 | 'QUEUE_PRIORITY_WEIGHTED' | 3
/**
 * As a quorum queue of RabbitMQ 4. Priorities above 4 are high, among all records of a
 * partition. After two high records, the oldest record follows. Records that were
 * delivered before come first. Not with `subjects` or `priority_max`. `failures_max`
 * can exceed 1,000.
 */
 | 'QUEUE_PRIORITY_QUORUM' | 4;
/**
 * Whether records with a higher priority are delivered before others. A weighted
 * group, and one with a filter, compares the first 20,000 deliverable records of a
 * partition.
 */
export type QueuePriority__Output = typeof QueuePriority[keyof typeof QueuePriority];
