package io.holdfast.protocols.queues.temporary;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.v1.QueueCounts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One temporary AMQP or STOMP queue, on this node or behind a link. Any thread; the calls of one thread take effect in their order. Futures
 * fail with QUEUE_NOT_FOUND when the queue has ended.
 */
interface QueueAccess {
    /** False if the queue has reached a limit of its declaration. Fails with OVERLOADED if no memory is left. */
    CompletableFuture<Boolean> add(BrokerMessage message, Duration delay);

    /**
     * @param options their name and credits have no effect here
     * @param room how many messages the sink can take at first
     */
    CompletableFuture<QueueSubscription> subscribe(ConsumerOptions options, int room, QueueSubscription.Sink sink);

    CompletableFuture<Optional<HeldMessage>> get();

    CompletableFuture<QueueCounts> counts(boolean isUse);

    /** Ends the queue if it meets the conditions: no consumers, no ready messages, or both. */
    CompletableFuture<Boolean> closeIf(boolean isUnused, boolean isEmpty);

    CompletableFuture<Long> purge();

    /** The first ready message from this position on, which stays in the queue. */
    CompletableFuture<Optional<Browsed>> peek(long from);

    record Browsed(long position, BrokerMessage message, int deliveryCount) {}
}
