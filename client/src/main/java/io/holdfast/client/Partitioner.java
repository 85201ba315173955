package io.holdfast.client;

/** How a key chooses its partition. A topic has one partitioner for all protocols, and keeps it. */
public enum Partitioner {
    /**
     * Each partition owns a range of key hashes. A new partition takes half of one range, and the records of each key stay in order.
     * Kafka's producers place keys otherwise, so they must not write keys to such a topic.
     */
    RANGES,
    /**
     * The default. As Kafka's Java producer: murmur2 of the key, modulo the number of partitions. New partitions move most keys, so a topic
     * that has had records gets them only from {@link TopicAdmin#updateMovingKeys}.
     */
    KAFKA
}
