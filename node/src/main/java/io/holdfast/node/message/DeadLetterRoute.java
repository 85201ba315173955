package io.holdfast.node.message;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes the dead letters of queues to their dead-letter exchanges. Any thread; it does not block. */
@FunctionalInterface
public interface DeadLetterRoute {
    /**
     * Notes the death in the headers of the message, and publishes it. Calls for one queue keep their order.
     *
     * @param routingKey replaces that of the message; null: it stays
     * @return completes when all queues have answered. After a failure, the caller tries again
     */
    CompletableFuture<Result> send(
            String namespace, String queue, String exchange, @Nullable String routingKey, Message message, Cause cause);

    /** What became of a dead letter. */
    enum Result {
        STORED,
        /** It has no queue, or one of its queues is full. */
        UNWANTED,
        /** One of its queues can never take it, for example because of its size. */
        UNFIT
    }

    /** Why a message has left its queue unprocessed. */
    enum Cause {
        REJECTED,
        EXPIRED,
        MAXLEN,
        DELIVERY_LIMIT
    }
}
