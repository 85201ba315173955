package io.holdfast.consensus.metadata;

/** What callers do with a topic. {@link TopicRole} says which topics permit it. */
public enum TopicUse {
    CREATE,
    DESCRIBE,
    READ,
    /** To add the records of clients, or to decide about prepared ones. */
    APPEND,
    /** To add records that the cluster has made itself, as the schema registry does. */
    APPEND_OWN,
    /** To delete some of its records on request. */
    TRIM,
    /** To give it a queue group. */
    GROUP,
    /** To change any setting but the number of replicas. */
    UPDATE,
    DELETE,
    /** To show it in the lists and counts of the API. */
    LIST,
    /** To show it in the lists of other protocols, and to match it with the patterns of consumers. */
    MATCH,
    /** To make it the home of the subject with its name, or the target of dead letters. */
    ROUTE,
    /** To store messages whose subjects it does not list. */
    STORE_ANY_SUBJECT,
    /** To move its older records to the tier. */
    OFFLOAD,
    /** To act on it without a request: to delete what has expired or is settled, and to release what is due. */
    EXPIRE
}
