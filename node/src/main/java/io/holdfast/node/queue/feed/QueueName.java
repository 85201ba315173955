package io.holdfast.node.queue.feed;

/**
 * A queue group as its consumer has named it.
 *
 * @param isDeclared false for {@code topic::group}, whose limit of failures was not chosen for consumers that prefetch
 * @param hasQuorumRules see {@link io.holdfast.node.message.QuorumQueues}
 */
record QueueName(String name, boolean isDeclared, boolean hasQuorumRules) {
    /** For records that no consumer gets. */
    static final QueueName NONE = new QueueName("", false, false);
}
