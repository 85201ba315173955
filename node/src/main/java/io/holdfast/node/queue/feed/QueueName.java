package io.holdfast.node.queue.feed;

/**
 * A queue group as its consumer has named it.
 *
 * @param isDeclared false for {@code topic::group}, whose limit of failures was not chosen for consumers that prefetch
 */
record QueueName(String name, boolean isDeclared) {
    /** For records that no consumer gets. */
    static final QueueName NONE = new QueueName("", false);
}
