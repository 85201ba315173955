package io.holdfast.node.metadata;

/** Topics whose partitions store the cluster's own state instead of records. Only nodes can change them. */
public final class SystemTopics {
    /** Each partition is a shard: it stores the consumer groups whose names hash to it. */
    public static final String CONSUMER_GROUPS = "__consumer-groups";

    /** The same for transactional ids. */
    public static final String TRANSACTIONS = "__holdfast-transactions";

    /** For system topics of later versions. Users have others that begin with two underscores, as programs for Kafka create them. */
    private static final String RESERVED = "__holdfast";

    private SystemTopics() {}

    public static boolean isSystem(String topic) {
        return topic.equals(CONSUMER_GROUPS) || topic.startsWith(RESERVED);
    }
}
