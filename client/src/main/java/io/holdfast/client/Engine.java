package io.holdfast.client;

/** What runs the Raft groups of partitions. Clients get the same guarantees from both. */
public enum Engine {
    /** Apache Ratis: a Raft log for each partition. */
    RATIS,
    /** One journal for all partitions of a node. It serves many more busy partitions. */
    SHARED
}
