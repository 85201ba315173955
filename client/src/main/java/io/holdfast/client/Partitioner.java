package io.holdfast.client;

/** How a key chooses its partition. A topic has one partitioner for all protocols, and keeps it. */
public enum Partitioner {
    /** Each partition owns a range of key hashes. A new partition takes half of one range, and the records of each key stay in order. */
    RANGES,
    /**
     * As Kafka's Java producer: murmur2 of the key, modulo the number of partitions. New partitions move most keys, and readers do not wait for
     * their older records.
     */
    KAFKA
}
