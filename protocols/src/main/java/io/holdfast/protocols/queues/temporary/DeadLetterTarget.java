package io.holdfast.protocols.queues.temporary;

import io.holdfast.consensus.Retry;
import io.holdfast.consensus.Timer;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.message.DeadLetterRoute.Attempts;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.DeadLetterRoute.Result;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;

/** The dead-letter exchange of a temporary queue, on any node. It chooses the messages that go there, and sends them. Any thread. */
record DeadLetterTarget(QueueDeclaration queue, QueueSettings settings, QueueContext node) {
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(8);
    private static final Duration PAUSE_OF_PUBLISHER = Duration.ofMillis(100);

    /** Calls nothing outside, so the queue can hold its lock. */
    boolean takes(BrokerMessage message, Cause cause) {
        return settings.deadLetterExchange() != null && !QueueSettings.dropsDeadLetter(queue, message, cause);
    }

    /** For a message that it {@link #takes}. Tries until the letter is stored. */
    CompletableFuture<Void> store(BrokerMessage message, Cause cause, String reason) {
        return store(message, cause, reason, Retry.doubling(PAUSE_MIN, PAUSE_MAX, timer()), failure -> true);
    }

    /**
     * For a message that a subscriber's queue has refused. Only the publisher counts its memory, so the publisher waits, and a failure
     * after that wait is final. The future never fails.
     */
    CompletableFuture<Void> storeMissed(BrokerMessage message) {
        if (!takes(message, Cause.MAXLEN)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<?> timeout =
                node.clock().at(node.clock().now() + MemoryQueue.PUBLISHER_WAIT_NANOS, () -> over.complete(null));
        Retry retry = Retry.every(PAUSE_OF_PUBLISHER, timer());
        store(message, Cause.MAXLEN, "", retry, failure -> !over.isDone()).whenComplete((stored, failure) -> {
            if (failure != null) {
                node.metrics().lostDeadLetters.inc();
            }
            timeout.cancel(false);
            over.complete(null);
        });
        return over;
    }

    private Timer timer() {
        return (task, nanos) -> node.clock().at(node.clock().now() + nanos, task);
    }

    private CompletableFuture<Void> store(
            BrokerMessage message, Cause cause, String reason, Retry retry, Predicate<Throwable> mayRepeat) {
        Attempts attempts = new Attempts();
        Function<BrokerMessage, CompletableFuture<Result>> route = letter -> retry.run(
                () -> node.deadLetters()
                        .send(
                                queue.getNamespace(),
                                queue.getName(),
                                Objects.requireNonNull(settings.deadLetterExchange()),
                                settings.deadLetterRoutingKey(),
                                letter,
                                cause,
                                attempts),
                mayRepeat);
        return DeadLetterRoute.sendByRulesOf(queue, message, cause, reason, route)
                .thenAccept(result -> {
                    if (result == Result.UNFIT) {
                        node.metrics().lostDeadLetters.inc();
                    }
                });
    }
}
