package io.holdfast.node.subject.live;

import io.holdfast.subject.Subject;
import io.holdfast.v1.SessionSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Gets the messages of a subscription. Its methods run on the threads of publishers, several at a time, and must not block. If one throws,
 * the subscriber loses the message. They may use the bus. A call can still arrive shortly after the subscription was closed.
 */
public interface LiveReceiver {
    /**
     * @param sender as given to {@link LiveBus#publish}, so that a client can decline its own messages; null if the message was published
     *     on another node
     * @return false to decline the message: the receiver does not count as a responder, and another member of its live group gets the
     *     message. True if the receiver took the message, or dropped it because its backlog is full
     */
    boolean receive(LiveMessage message, @Nullable Object sender);

    /** Whether {@link #receive} declines the message in any case. It then does not count for the limits of the user. */
    default boolean ignores(LiveMessage message) {
        return false;
    }

    /** No subscriber took a message with this reply subject. The message was published on this node. */
    default void noResponders(Subject replyTo) {}

    /** Where the receiver's messages wait. If it is far behind, publishers pause, and a live group prefers its other members. */
    default @Nullable SubscriberBacklog backlog() {
        return null;
    }

    /** The subscription as its client knows it; null if its filter and group say all. */
    default @Nullable SessionSubscription describe() {
        return null;
    }

    /** The heap that it keeps for each of its subscriptions, beyond a few small objects. */
    default int heapBytes() {
        return 0;
    }
}
