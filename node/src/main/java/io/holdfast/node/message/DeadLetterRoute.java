package io.holdfast.node.message;

import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.QueueDeclaration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes the dead letters of queues to their dead-letter exchanges. Any thread; it does not block. */
@FunctionalInterface
public interface DeadLetterRoute {
    /**
     * Notes the death in the headers of the message, and publishes it. Calls for one queue keep their order.
     *
     * @param routingKey replaces that of the message; null: it stays
     * @param attempts the same object for each attempt with this letter
     * @return completes when all queues have answered. After a failure, the caller tries again
     */
    CompletableFuture<Result> send(
            String namespace,
            String queue,
            String exchange,
            @Nullable String routingKey,
            BrokerMessage message,
            Cause cause,
            Attempts attempts);

    /**
     * Gives a dead letter to {@code route} as the rules of its queue demand.
     *
     * @param queue null for a group that is no declared queue
     * @param reason as the consumer has given it; can be empty
     */
    static CompletableFuture<Result> sendByRulesOf(
            @Nullable QueueDeclaration queue,
            BrokerMessage message,
            Cause cause,
            String reason,
            Function<BrokerMessage, CompletableFuture<Result>> route) {
        return queue != null && ActiveMqQueues.holdFor(queue)
                ? ActiveMqQueues.sendDeadLetter(queue, message, cause, reason, route)
                : route.apply(message);
    }

    /** The way around the exchanges, for a message that its queue has never had. */
    interface Direct {
        /** Stores it in the dead-letter topic of the queue. Does nothing for a logged queue that was deleted. */
        CompletableFuture<Void> store(DeclaredQueue queue, BrokerMessage message, String reason);
    }

    /** What the attempts for one letter have achieved, so that a further one gives no queue a second copy. In memory only. */
    final class Attempts {
        private final Map<String, Boolean> isStored = new ConcurrentHashMap<>();
        private final AtomicReference<Result> last = new AtomicReference<>();

        public void note(String destination, boolean hasStored) {
            isStored.put(destination, hasStored);
        }

        public boolean hasTried(String destination) {
            return isStored.containsKey(destination);
        }

        public boolean hasStored(String destination) {
            return isStored.getOrDefault(destination, false);
        }

        /** Returns whether the attempt before had another result. */
        public boolean end(Result result) {
            return last.getAndSet(result) != result;
        }
    }

    /** What became of a dead letter. */
    enum Result {
        STORED,
        /** It has no queue. */
        UNROUTED,
        /** One of its queues is full. */
        FULL,
        /** One of its queues is a mirror, or has been demoted. */
        READ_ONLY,
        /** One of its queues can never take it, for example because of its size. Or it would circle through all of them. */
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
