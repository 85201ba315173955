package io.holdfast.node.queue;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The route for the dead letters of temporary queues. It stores those that no queue takes in a dead-letter topic, at least once. Any thread. */
final class TemporaryDeadLetterRoute implements DeadLetterRoute {
    private final DeadLetterRoute exchanges;
    private final DirectLetters letters;

    TemporaryDeadLetterRoute(DeadLetterRoute exchanges, DirectLetters letters) {
        this.exchanges = exchanges;
        this.letters = letters;
    }

    @Override
    public CompletableFuture<Result> send(
            String namespace,
            String queue,
            String exchange,
            @Nullable String routingKey,
            BrokerMessage message,
            Cause cause,
            Attempts attempts) {
        return exchanges
                .send(namespace, queue, exchange, routingKey, message, cause, attempts)
                .thenCompose(result -> result == Result.STORED
                        ? CompletableFuture.completedFuture(result)
                        : letters.storeOfTemporary(
                                        namespace, queue, message, cause.name().toLowerCase(Locale.ROOT))
                                .thenApply(stored -> result));
    }
}
