package io.holdfast.node.metadata;

import io.holdfast.consensus.metadata.Topics;

/** Topics whose partitions store the cluster's own state instead of records. Only nodes can change them. */
public final class SystemTopics {
    /** Each partition is a shard: it stores the consumer groups whose names hash to it. */
    public static final String CONSUMER_GROUPS = Topics.CONSUMER_GROUPS;

    /** The same for the sessions of clients. */
    public static final String SESSIONS = Topics.SESSIONS;

    /** The same for transactional ids. */
    public static final String TRANSACTIONS = "__holdfast-transactions";

    /** The same for the subjects of retained messages. */
    public static final String RETAINED = "__holdfast-retained";

    private SystemTopics() {}
}
