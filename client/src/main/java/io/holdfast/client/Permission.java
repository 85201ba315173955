package io.holdfast.client;

/**
 * Allows a user or a role to do something.
 *
 * @param grantee the name of a user, or {@code role:} and the name of a role
 * @param resource a name, or a prefix that ends with {@code *}; empty for the cluster. For subjects, a filter such as {@code orders.>}
 */
public record Permission(String grantee, Action action, ResourceType type, String resource) {
    /** An action on a resource. A permission for any other action on a resource also permits DESCRIBE. */
    public enum Action {
        /** See names, settings and figures. */
        DESCRIBE,
        /** Write records to a topic, or open a named producer. */
        PUBLISH,
        /** Read records of a topic, or be a member of a group. */
        CONSUME,
        CREATE,
        /** Change settings, or the position of a group. On the cluster: change users and permissions. */
        ALTER,
        DELETE,
        /** Drain and remove nodes, and start maintenance. Only on the cluster. */
        OPERATE
    }

    /** What is protected. */
    public enum ResourceType {
        TOPIC,
        /** A queue group or a consumer group. */
        GROUP,
        /** A named producer. */
        PRODUCER,
        /** The cluster itself. It has no name. */
        CLUSTER,
        /** Subjects: PUBLISH to them, subscribe to them (CONSUME), or list them in a topic (CREATE). */
        SUBJECT,
        /** Exchanges, as {@code /NAME} or {@code NAMESPACE/NAME}: PUBLISH to them, or bind queues to them (CONSUME). */
        EXCHANGE,
        /** Declared queues, named as exchanges are. A queue includes the topic that it owns, its group and its dead letters. */
        QUEUE
    }
}
