/**
 * Whether records are deleted once groups have processed them: queue groups have
 * settled them, consumer groups have committed a later offset.
 *
 * A consumer group without a commit keeps all records from its start. A group that has
 * offsets but never had members, such as a restored one, counts too.
 */
export declare const SettledRetention: {
    /**
     * Same as KEEP.
     */
    readonly SETTLED_RETENTION_UNSPECIFIED: "SETTLED_RETENTION_UNSPECIFIED";
    /**
     * Records stay.
     */
    readonly SETTLED_RETENTION_KEEP: "SETTLED_RETENTION_KEEP";
    /**
     * Records are deleted when all groups of the topic have processed them. While
     * the topic has no group, they stay.
     */
    readonly SETTLED_RETENTION_INTEREST: "SETTLED_RETENTION_INTEREST";
    /**
     * Same as INTEREST, and the topic can have only one queue group.
     */
    readonly SETTLED_RETENTION_WORK_QUEUE: "SETTLED_RETENTION_WORK_QUEUE";
};
/**
 * Whether records are deleted once groups have processed them: queue groups have
 * settled them, consumer groups have committed a later offset.
 *
 * A consumer group without a commit keeps all records from its start. A group that has
 * offsets but never had members, such as a restored one, counts too.
 */
export type SettledRetention = 
/**
 * Same as KEEP.
 */
'SETTLED_RETENTION_UNSPECIFIED' | 0
/**
 * Records stay.
 */
 | 'SETTLED_RETENTION_KEEP' | 1
/**
 * Records are deleted when all groups of the topic have processed them. While
 * the topic has no group, they stay.
 */
 | 'SETTLED_RETENTION_INTEREST' | 2
/**
 * Same as INTEREST, and the topic can have only one queue group.
 */
 | 'SETTLED_RETENTION_WORK_QUEUE' | 3;
/**
 * Whether records are deleted once groups have processed them: queue groups have
 * settled them, consumer groups have committed a later offset.
 *
 * A consumer group without a commit keeps all records from its start. A group that has
 * offsets but never had members, such as a restored one, counts too.
 */
export type SettledRetention__Output = typeof SettledRetention[keyof typeof SettledRetention];
