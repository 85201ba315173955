package io.holdfast.consensus;

/** Divides the producer ids into ranges. The metadata group assigns them; partitions remember named producers for longer. */
public final class ProducerIdSpace {
    /** First id of transactional producers. Their coordinators assign these ids. */
    public static final long TRANSACTIONAL_FROM = 1L << 61;

    /** First id of producers with a name. Producers without a name have lower ids, from 1. */
    public static final long NAMED_FROM = 1L << 62;

    /** First id of partitions that write dead letters. Partitions never remove these producers. */
    public static final long DEAD_LETTERS_FROM = 3L << 61;

    /** Enough bits for the partitions of a topic. */
    private static final int PARTITIONS_BITS = 16;

    /** The id with which a partition writes the dead letters of a queue group. It is unique, and the same on all nodes. */
    public static long deadLetters(long queueGroupId, int partition) {
        return DEAD_LETTERS_FROM + (queueGroupId << PARTITIONS_BITS) + partition;
    }

    public static boolean isTransactional(long producerId) {
        return producerId >= TRANSACTIONAL_FROM && producerId < NAMED_FROM;
    }

    private ProducerIdSpace() {}
}
