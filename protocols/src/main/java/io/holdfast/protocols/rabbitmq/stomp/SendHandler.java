package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.protocols.rabbitmq.stomp.StompDestination.Kind;
import io.holdfast.protocols.rabbitmq.stomp.StompTransactions.Transaction;
import io.holdfast.record.WallClock;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Publishes the messages of STOMP's SEND frames, after it has declared the queues that they name. On the event loop. */
final class SendHandler {
    private static final String NOT_STORED = "Message not stored";

    private final StompContext context;
    private final NamedQueues queues;
    private final StompSubscriptions subscriptions;

    SendHandler(StompContext context, NamedQueues queues, StompSubscriptions subscriptions) {
        this.context = context;
        this.queues = queues;
        this.subscriptions = subscriptions;
    }

    /** Completes when the message is stored, or is a part of the transaction. */
    CompletableFuture<Void> send(StompFrame frame, @Nullable Transaction transaction) {
        StompDestination destination = StompDestination.of(frame);
        long nowMs = WallClock.millis();
        BrokerMessage sent = MessageHeaders.toMessage(frame, destination, nowMs);
        BrokerMessage message =
                addressed(context.servesJms() ? MessageHeaders.withJmsFields(sent, frame, nowMs) : sent, destination);
        StompDestination replies = tempQueueForReplies(frame);
        CompletableFuture<Void> ready = destination.kind() == Kind.QUEUE && !queues.isDeclared(destination)
                ? queues.declare(frame, destination)
                : StompReplyQueue.DONE;
        if (replies != null) {
            ready = CompletableFuture.allOf(ready, subscriptions.awaitReplies(replies));
        }
        if (ready.isDone() && !ready.isCompletedExceptionally()) {
            return publish(frame, destination, withReplyQueue(message, replies), transaction);
        }
        CompletableFuture<CompletableFuture<Void>> begun = ready.thenApplyAsync(
                done -> publish(frame, destination, withReplyQueue(message, replies), transaction), context);
        context.connection().holdUntil(begun, frame.body().size());
        return context.replyQueue().pauseFor(begun).thenCompose(Function.identity());
    }

    private BrokerMessage addressed(BrokerMessage message, StompDestination destination) {
        if (destination.kind() != Kind.TEMP_QUEUE) {
            return message;
        }
        String queue = subscriptions.nameOf(destination);
        if (queue == null) {
            throw destination.invalidFor("SEND", "answer a request at the destination in its header 'reply-to'");
        }
        return message.withAddress("", queue);
    }

    private static @Nullable StompDestination tempQueueForReplies(StompFrame frame) {
        String replyTo = frame.text("reply-to");
        return replyTo != null && replyTo.startsWith(Kind.TEMP_QUEUE.prefix) ? StompDestination.parse(replyTo) : null;
    }

    private BrokerMessage withReplyQueue(BrokerMessage message, @Nullable StompDestination replies) {
        return replies == null
                ? message
                : message.withProperties(
                        message.properties().with(MessageProperty.REPLY_TO, subscriptions.nameOf(replies)));
    }

    private CompletableFuture<Void> publish(
            StompFrame frame, StompDestination destination, BrokerMessage message, @Nullable Transaction transaction) {
        context.metrics().published(context.connection(), 1);
        if (transaction != null) {
            transaction.send(destination, message);
            pauseIfAsked();
            return StompReplyQueue.DONE;
        }
        CompletableFuture<Published> published = context.channel().publish(message);
        context.connection().holdUntil(published, frame.body().size());
        pauseIfAsked();
        boolean wantsResult = frame.has("receipt") || destination.kind() == Kind.QUEUE;
        return published.thenAccept(result -> {
            if (wantsResult || result == Published.NOT_STORED) {
                check(destination, result);
            }
        });
    }

    private void pauseIfAsked() {
        CompletableFuture<Void> pause = context.channel().pause();
        if (pause != null) {
            context.connection().pauseUntil(pause);
        }
    }

    /**
     * Nobody needs to listen to a topic or wait for a reply. But a {@code /queue/} promises to keep its messages. Any thread.
     *
     * @throws StompError if the message is lost
     */
    void check(StompDestination destination, Published result) {
        if (result == Published.REJECTED || result == Published.NOT_STORED) {
            throw StompError.of(
                    NOT_STORED, "A queue of '" + destination.text() + "' is full, or could not be reached in time.");
        }
        if (result == Published.UNROUTED && destination.kind() == Kind.QUEUE) {
            queues.forget(destination.key());
            throw StompError.of(
                    NOT_STORED, "'" + destination.text() + "' was deleted. Send the message again to declare it.");
        }
    }
}
