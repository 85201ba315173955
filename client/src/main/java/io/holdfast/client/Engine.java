package io.holdfast.client;

/** What runs the Raft groups of partitions. Clients get the same guarantees from both. */
public enum Engine {
    /** Apache Ratis: threads for each active partition. */
    RATIS,
    /** The partitions of a node share one journal, or a few. It serves many more busy partitions. */
    SHARED
}
