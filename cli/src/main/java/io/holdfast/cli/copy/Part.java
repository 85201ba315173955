package io.holdfast.cli.copy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * What a topic or a cluster has besides settings and records. This is the one list for restores, mirrors and promotions. They copy the
 * parts in this order.
 */
public enum Part {
    GAPS("deletions of single records"),
    FORMER_SUBJECTS("former subjects"),
    /** Before the scheduled records, which then include those that the numbers count. */
    NUMBERS("last numbers of producers"),
    /** Also the prepared ones. */
    SCHEDULED("scheduled records"),
    /** Only those that the copied records lack. After the scheduled records, because an id must not be known without its record. */
    MESSAGE_IDS("message ids of deleted records"),
    /** Before the sessions, which can have one in flight. */
    RETAINED("retained messages"),
    SESSIONS("sessions"),
    QUEUE_GROUPS("queue groups"),
    SNAPSHOTS("snapshots"),
    /** After the queue groups, because a queue takes over its group. */
    DECLARATIONS("exchanges, queues and bindings"),
    OFFSETS("offsets of consumer groups"),
    /** After all that belongs to topics, because these records leave at once. */
    UNRELAYED("records that wait for bound queues"),
    /** Last, so that clients can log in only when the rest is there. */
    USERS("users and permissions");

    private final String text;

    Part(String text) {
        this.text = text;
    }

    /** What no copy in this cluster has. */
    public static String neverCopiedTo(HoldfastClient target) {
        return "the sequences of producers, "
                + (ClusterLevel.isKnownBelow(target, FeatureLevel.SIXTH) ? "message ids, " : "")
                + "leases, counts of failures, temporary queues, and wills";
    }

    public static String text(Collection<Part> parts) {
        return parts.stream().sorted().map(part -> part.text).collect(Collectors.joining(", "));
    }

    /** Whether it belongs to no topic, and so comes only with the whole cluster. */
    public boolean isOfCluster() {
        return this == RETAINED || this == SESSIONS;
    }

    @Override
    public String toString() {
        return text;
    }
}
