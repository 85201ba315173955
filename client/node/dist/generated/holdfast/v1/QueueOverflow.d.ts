/**
 * What happens when the backlog of a group would exceed its limit.
 */
export declare const QueueOverflow: {
    /**
     * Same as DROP_OLDEST.
     */
    readonly QUEUE_OVERFLOW_UNSPECIFIED: "QUEUE_OVERFLOW_UNSPECIFIED";
    /**
     * The group drops its oldest records. The log and other groups keep them.
     */
    readonly QUEUE_OVERFLOW_DROP_OLDEST: "QUEUE_OVERFLOW_DROP_OLDEST";
    /**
     * The partition refuses a batch that does not fit with TOPIC_FULL. Other groups and
     * readers do not get it either.
     */
    readonly QUEUE_OVERFLOW_REFUSE_NEW: "QUEUE_OVERFLOW_REFUSE_NEW";
};
/**
 * What happens when the backlog of a group would exceed its limit.
 */
export type QueueOverflow = 
/**
 * Same as DROP_OLDEST.
 */
'QUEUE_OVERFLOW_UNSPECIFIED' | 0
/**
 * The group drops its oldest records. The log and other groups keep them.
 */
 | 'QUEUE_OVERFLOW_DROP_OLDEST' | 1
/**
 * The partition refuses a batch that does not fit with TOPIC_FULL. Other groups and
 * readers do not get it either.
 */
 | 'QUEUE_OVERFLOW_REFUSE_NEW' | 2;
/**
 * What happens when the backlog of a group would exceed its limit.
 */
export type QueueOverflow__Output = typeof QueueOverflow[keyof typeof QueueOverflow];
