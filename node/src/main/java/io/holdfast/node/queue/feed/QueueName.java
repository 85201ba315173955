package io.holdfast.node.queue.feed;

/**
 * A queue group as its consumer has named it.
 *
 * @param isDeclared false for {@code topic::group}, whose limit of failures was not chosen for consumers that prefetch
 * @param showsDeliveryCount whether a message that comes again has the header {@code x-delivery-count}
 */
record QueueName(String name, boolean isDeclared, boolean showsDeliveryCount) {
    /** For records that no consumer gets. */
    static final QueueName NONE = new QueueName("", false, false);
}
