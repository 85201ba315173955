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
     * @return completes when all queues have stored it: false if there were none. After a failure, the caller tries again
     */
    CompletableFuture<Boolean> send(
            String namespace, String queue, String exchange, @Nullable String routingKey, Message message, Cause cause);

    /** Why a message has left its queue unprocessed. */
    enum Cause {
        REJECTED,
        EXPIRED,
        MAXLEN,
        DELIVERY_LIMIT
    }
}
