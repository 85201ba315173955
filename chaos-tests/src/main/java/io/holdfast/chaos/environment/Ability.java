package io.holdfast.chaos.environment;

/** A kind of fault that some environments support. */
public enum Ability {
    /** SIGKILL, SIGSTOP, SIGCONT and SIGTERM. */
    PROCESSES("kill and pause processes"),
    /** Cutting one direction of a connection between two nodes, or between a node and the clients. */
    LINKS("cut connections between nodes"),
    /** Delaying, losing, duplicating and reordering the packets of a node. */
    PACKETS("delay, lose, duplicate and reorder packets"),
    /** Damaging files of a node that is down. */
    FILES("damage files"),
    /** Killing a node and removing the data that it had not flushed. */
    POWER("lose data that was not flushed"),
    /** Changing the time of day of one node. */
    CLOCK("set the clock of a node"),
    /** Slow and failing flushes. */
    SYNCS("delay flushes, or make them fail"),
    /** Sectors that cannot be read. */
    READS("make reads of a disk fail"),
    /** Filling the disk of a node. */
    SMALL_DISK("fill a disk"),
    /** A {@link FaultyBucket} for the tier. */
    BUCKET("run a bucket that fails"),
    /** No fault: reading the heap, the threads and the open files of a node. */
    USAGE("measure the resources of a node"),
    /** No fault: the library is on the class path. The release archive does not have it. */
    ROCKETMQ_CLIENT("load the client of RocketMQ"),
    /** Likewise. */
    PULSAR_CLIENT("load the client of Pulsar");

    private final String words;

    Ability(String words) {
        this.words = words;
    }

    /** Completes the sentence "the environment can ...". */
    public String words() {
        return words;
    }
}
