/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export declare const Partitioner: {
    /**
     * Each partition owns a range of key hashes. A new partition takes half of one
     * range, and the records of each key stay in order.
     */
    readonly PARTITIONER_UNSPECIFIED: "PARTITIONER_UNSPECIFIED";
    /**
     * As Kafka's Java producer: murmur2 of the key, modulo the number of partitions.
     * New partitions move most keys, and readers do not wait for their older records.
     */
    readonly PARTITIONER_KAFKA: "PARTITIONER_KAFKA";
};
/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export type Partitioner = 
/**
 * Each partition owns a range of key hashes. A new partition takes half of one
 * range, and the records of each key stay in order.
 */
'PARTITIONER_UNSPECIFIED' | 0
/**
 * As Kafka's Java producer: murmur2 of the key, modulo the number of partitions.
 * New partitions move most keys, and readers do not wait for their older records.
 */
 | 'PARTITIONER_KAFKA' | 1;
/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export type Partitioner__Output = typeof Partitioner[keyof typeof Partitioner];
