package io.holdfast.cli.copy;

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

    /** What no copy has. */
    public static final String NEVER_COPIED =
            "the sequences of producers, message ids, leases, counts of failures, temporary queues, and wills";

    private final String text;

    Part(String text) {
        this.text = text;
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
