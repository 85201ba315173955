package io.holdfast.client;

import org.slf4j.LoggerFactory;

/**
 * Learns where a subscription may lack messages. {@link Subscription#poll} calls it, in order with the messages. By default each method
 * writes to the log.
 */
public interface SubscriptionListener {
    /** The node dropped live messages, because the subscriber was too slow. */
    default void dropped(long messages) {
        LoggerFactory.getLogger(Subscription.class)
                .warn("the node dropped {} live messages, because the subscriber is too slow", messages);
    }

    /**
     * Retention deleted records before the subscriber could read them. They may include records that do not match.
     *
     * @param untilOffset exclusive
     */
    default void missed(TopicPartition partition, long fromOffset, long untilOffset) {
        LoggerFactory.getLogger(Subscription.class)
                .warn(
                        "offsets {} to {} of {} were deleted before the subscriber read them",
                        fromOffset,
                        untilOffset - 1,
                        partition);
    }

    /** The subscription has lost its node, and looks for another. Live messages are lost until it has {@link #reconnected}. */
    default void disconnected(HoldfastException cause) {
        LoggerFactory.getLogger(Subscription.class)
                .warn(
                        "a subscription lost its node, and gets no live messages until it reconnects: {}",
                        cause.getMessage());
    }

    /** The subscription has a node again. Stored messages continue without a gap. */
    default void reconnected() {
        LoggerFactory.getLogger(Subscription.class).info("a subscription has reconnected");
    }
}
