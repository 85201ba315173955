/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export declare const Partitioner: {
    /**
     * In a request: KAFKA for a new topic, and no change for one that exists. In a
     * response, and in the definition of a mirror: RANGES.
     */
    readonly PARTITIONER_UNSPECIFIED: "PARTITIONER_UNSPECIFIED";
    /**
     * As Kafka's Java producer: murmur2 of the key, modulo the number of partitions.
     * New partitions move most keys, and readers do not wait for their older records.
     */
    readonly PARTITIONER_KAFKA: "PARTITIONER_KAFKA";
    /**
     * Each partition owns a range of key hashes. A new partition takes half of one
     * range, and the records of each key stay in order. Kafka's producers place keys
     * otherwise, so they must not write keys to such a topic. Only in requests.
     */
    readonly PARTITIONER_RANGES: "PARTITIONER_RANGES";
};
/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export type Partitioner = 
/**
 * In a request: KAFKA for a new topic, and no change for one that exists. In a
 * response, and in the definition of a mirror: RANGES.
 */
'PARTITIONER_UNSPECIFIED' | 0
/**
 * As Kafka's Java producer: murmur2 of the key, modulo the number of partitions.
 * New partitions move most keys, and readers do not wait for their older records.
 */
 | 'PARTITIONER_KAFKA' | 1
/**
 * Each partition owns a range of key hashes. A new partition takes half of one
 * range, and the records of each key stay in order. Kafka's producers place keys
 * otherwise, so they must not write keys to such a topic. Only in requests.
 */
 | 'PARTITIONER_RANGES' | 2;
/**
 * How a key chooses its partition (docs/formats/key-hash.md).
 */
export type Partitioner__Output = typeof Partitioner[keyof typeof Partitioner];
