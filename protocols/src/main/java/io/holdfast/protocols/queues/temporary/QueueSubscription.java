package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.Refusal;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of an AMQP or STOMP consumer to its temporary queue. The queue offers messages as long as the consumer has room, and the consumer
 * says how many it has taken. The queue can take the others back, as if it had never offered them. One thread at a time.
 */
interface QueueSubscription {
    /**
     * @param round a new round takes back all offers beyond {@code taken}; it begins at 0
     * @param taken how many messages the consumer has taken since it began
     * @param room how many more it can take
     */
    void allow(int round, long taken, int room);

    /** Completes when the sink has all the offers that earlier calls have caused. It never fails. */
    CompletableFuture<Void> served();

    /** Takes back all offers beyond {@code taken}. Completes when the queue no longer counts the consumer. It never fails. */
    CompletableFuture<Void> cancel(long taken);

    /** Gets the offers of a queue. */
    interface Sink {
        /** Called with the lock of the queue, so it only notes the message. To settle an offer that was taken back has no effect. */
        void offer(int round, OfferedMessage message);

        /** Follows one or more offers, without the lock. */
        void wake();

        void ended(Refusal cause);
    }
}
