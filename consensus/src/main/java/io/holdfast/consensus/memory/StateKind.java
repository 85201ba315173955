package io.holdfast.consensus.memory;

/** The kinds of state that clients can make a node keep in its heap. */
public enum StateKind {
    /** Topics with their partitions and replicas, the settings of queue groups, and declarations. */
    METADATA("topics, queue groups, exchanges, queues or bindings"),
    PRODUCERS("producers"),
    QUEUE_GROUPS("queue groups"),
    CONSUMER_GROUPS("consumer groups"),
    /** The members of consumer groups that only a gateway knows. */
    GATEWAY_MEMBERS("members of groups"),
    SESSIONS("sessions"),
    TRANSACTIONS("transactional ids"),
    /** It has fixed limits, and nothing is refused for it. */
    OTHER("partitions");

    final String things;

    StateKind(String things) {
        this.things = things;
    }
}
