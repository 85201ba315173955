/**
 * In which order the records of a partition are delivered.
 */
export declare const QueueOrder: {
    /**
     * Same as UNORDERED.
     */
    readonly QUEUE_ORDER_UNSPECIFIED: "QUEUE_ORDER_UNSPECIFIED";
    /**
     * By offset. A record that failed is delivered again when its retry is due. It does
     * not delay other records.
     */
    readonly QUEUE_ORDER_UNORDERED: "QUEUE_ORDER_UNORDERED";
    /**
     * Records of the same key are leased one at a time, in the order of their offsets.
     * The next one is leased after the one before has been accepted or has become a
     * dead letter. Other keys do not wait. Records without a key are unordered.
     */
    readonly QUEUE_ORDER_KEYED: "QUEUE_ORDER_KEYED";
    /**
     * Same as KEYED, but later records of a key are delivered while an earlier one
     * waits for its retry.
     */
    readonly QUEUE_ORDER_KEYED_SKIP_FAILED: "QUEUE_ORDER_KEYED_SKIP_FAILED";
    /**
     * One member at a time gets the records of a partition. Another one takes over when
     * that member holds no leases and has sent no request for 10 s.
     */
    readonly QUEUE_ORDER_EXCLUSIVE: "QUEUE_ORDER_EXCLUSIVE";
    /**
     * Same as KEYED, but a record that has failed failures_max times, or was rejected,
     * is parked instead of becoming a dead letter. No later record of its key is
     * delivered until DecideParkedRecords is called for it.
     */
    readonly QUEUE_ORDER_KEYED_PARK_FAILED: "QUEUE_ORDER_KEYED_PARK_FAILED";
    /**
     * The members share the keys. Each gets all records of its keys, in order and many at a
     * time. A key moves to another member when its earlier records are settled or released.
     * A member without leases loses its keys 15 s after its last request. The header
     * JMSXGroupID replaces the key of a record. Records without a key are unordered.
     */
    readonly QUEUE_ORDER_STICKY: "QUEUE_ORDER_STICKY";
};
/**
 * In which order the records of a partition are delivered.
 */
export type QueueOrder = 
/**
 * Same as UNORDERED.
 */
'QUEUE_ORDER_UNSPECIFIED' | 0
/**
 * By offset. A record that failed is delivered again when its retry is due. It does
 * not delay other records.
 */
 | 'QUEUE_ORDER_UNORDERED' | 1
/**
 * Records of the same key are leased one at a time, in the order of their offsets.
 * The next one is leased after the one before has been accepted or has become a
 * dead letter. Other keys do not wait. Records without a key are unordered.
 */
 | 'QUEUE_ORDER_KEYED' | 2
/**
 * Same as KEYED, but later records of a key are delivered while an earlier one
 * waits for its retry.
 */
 | 'QUEUE_ORDER_KEYED_SKIP_FAILED' | 3
/**
 * One member at a time gets the records of a partition. Another one takes over when
 * that member holds no leases and has sent no request for 10 s.
 */
 | 'QUEUE_ORDER_EXCLUSIVE' | 4
/**
 * Same as KEYED, but a record that has failed failures_max times, or was rejected,
 * is parked instead of becoming a dead letter. No later record of its key is
 * delivered until DecideParkedRecords is called for it.
 */
 | 'QUEUE_ORDER_KEYED_PARK_FAILED' | 5
/**
 * The members share the keys. Each gets all records of its keys, in order and many at a
 * time. A key moves to another member when its earlier records are settled or released.
 * A member without leases loses its keys 15 s after its last request. The header
 * JMSXGroupID replaces the key of a record. Records without a key are unordered.
 */
 | 'QUEUE_ORDER_STICKY' | 6;
/**
 * In which order the records of a partition are delivered.
 */
export type QueueOrder__Output = typeof QueueOrder[keyof typeof QueueOrder];
