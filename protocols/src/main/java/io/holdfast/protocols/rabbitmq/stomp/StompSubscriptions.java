package io.holdfast.protocols.rabbitmq.stomp;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ActiveMqQueues;
import io.holdfast.node.message.BrokerDeclarations.Declared;
import io.holdfast.node.message.MessageSelector;
import io.holdfast.protocols.rabbitmq.stomp.StompDestination.Kind;
import io.holdfast.record.QueuePurpose;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one STOMP connection, and its queues for replies. On the event loop. */
final class StompSubscriptions {
    static final int COUNT_MAX = 10_000;

    private static final int SUBSCRIPTION_BYTES = 3 << 10;

    private final StompContext context;
    private final NamedQueues queues;
    private final @Nullable String clientId;
    private final Map<String, StompSubscription> byKey = new HashMap<>();
    private final Map<String, TempQueue> tempQueues = new HashMap<>();

    /** What a {@code /temp-queue/} stands for. */
    private static final class TempQueue {
        final String name;
        /** Whether replies go to a subscription that the client has made itself. */
        boolean isSubscribed;

        TempQueue(String name) {
            this.name = name;
        }
    }

    /** @param clientId of CONNECT */
    StompSubscriptions(StompContext context, NamedQueues queues, @Nullable String clientId) {
        this.context = context;
        this.queues = queues;
        this.clientId = clientId;
    }

    CompletableFuture<Void> subscribe(StompFrame frame) {
        SubscribeHeaders asked = SubscribeHeaders.of(frame);
        if (byKey.containsKey(asked.key())) {
            throw StompError.fatal(
                    "Duplicated subscription identifier", "A subscription with " + asked.key() + " already exists.");
        }
        checkRoom();
        return queueOf(frame, asked).thenComposeAsync(queue -> start(asked, queue), context);
    }

    private void checkRoom() {
        if (byKey.size() >= COUNT_MAX || tempQueues.size() >= COUNT_MAX) {
            throw StompError.of(
                    "Too many subscriptions",
                    "A connection may have " + COUNT_MAX + " subscriptions, and as many temporary queues.");
        }
    }

    private CompletableFuture<String> queueOf(StompFrame frame, SubscribeHeaders asked) {
        StompDestination destination = asked.destination();
        return switch (destination.kind()) {
            case EXCHANGE, TOPIC -> boundQueue(frame, destination, asked.ofBinding());
            case QUEUE -> {
                if (destination.endsWithWildcard()) {
                    throw destination.invalidFor("SUBSCRIBE", "only /topic/ has wildcards");
                }
                yield queues.declare(frame, destination).thenApply(declared -> destination.key());
            }
            case EXISTING_QUEUE, REPLY_QUEUE -> CompletableFuture.completedFuture(destination.key());
            case TEMP_QUEUE -> tempQueue(destination).thenComposeAsync(queue -> takeOver(queue, destination), context);
        };
    }

    /** A queue that outlasts the connection would fill, so it is not bound for a user who may not consume it. */
    private CompletableFuture<String> boundQueue(
            StompFrame frame, StompDestination destination, MessageSelector selector) {
        QueueDeclaration declaration = QueueHeaders.ofSubscription(frame, destination, clientId);
        boolean isAsInJms = context.servesJms()
                && destination.kind() == StompDestination.Kind.TOPIC
                && declaration.getExclusive()
                && declaration.getArgumentsCount() == 0;
        boolean isNamedHere =
                !declaration.getName().isEmpty() && !declaration.getName().equals(frame.text("x-queue-name"));
        QueuePurpose purpose = isNamedHere ? QueuePurpose.SUBSCRIPTION : QueuePurpose.QUEUE;
        CompletableFuture<Declared> declared = isAsInJms
                ? ActiveMqQueues.declareSubscriber(
                        context.declarations(), context.view(), declaration.toBuilder(), purpose)
                : context.declarations().declareQueue(declaration, purpose);
        return declared.thenApply(Declared::name)
                .thenCompose(queue -> declaration.getExclusive()
                        ? CompletableFuture.completedFuture(queue)
                        : context.channel().checkMayConsume(queue).thenApply(ok -> queue))
                .thenComposeAsync(
                        queue ->
                                bind(selector.addTo(destination.binding(queue))).thenApply(bound -> queue),
                        context);
    }

    /** The queue of a durable subscription can have the same binding with another selector. */
    private CompletableFuture<Void> bind(Binding wanted) {
        CompletableFuture<Void> done = context.declarations().bind(wanted);
        for (Binding old : context.view().bindingsTo(wanted.getQueue())) {
            if (old.getSource().equals(wanted.getSource())
                    && old.getKey().equals(wanted.getKey())
                    && !MessageSelector.ofBinding(old).equals(MessageSelector.ofBinding(wanted))) {
                done = done.thenCompose(ok -> context.declarations().unbind(old));
            }
        }
        return done;
    }

    private CompletableFuture<TempQueue> tempQueue(StompDestination destination) {
        TempQueue known = tempQueues.get(destination.key());
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return context.declarations()
                .declareQueue(QueueHeaders.PRIVATE)
                .thenApplyAsync(
                        declared ->
                                tempQueues.computeIfAbsent(destination.key(), key -> new TempQueue(declared.name())),
                        context);
    }

    /** ActiveMQ's clients subscribe to their temporary queue, which RabbitMQ's get with {@code reply-to}. */
    private CompletableFuture<String> takeOver(TempQueue queue, StompDestination destination) {
        queue.isSubscribed = true;
        StompSubscription implied =
                byKey.get(SubscribeHeaders.ofReplies(destination).key());
        return (implied == null ? StompReplyQueue.DONE : cancel(implied)).thenApply(cancelled -> queue.name);
    }

    private CompletableFuture<Void> start(SubscribeHeaders asked, String queue) {
        if (context.replyQueue().isEnding()) {
            return StompReplyQueue.DONE;
        }
        context.connection().socket().takeMemory(heapBytes(asked));
        StompSubscription subscription = new StompSubscription(context, asked, queue, this::ended);
        byKey.put(asked.key(), subscription);
        context.metrics().consumers().inc();
        return subscription.start();
    }

    private static int heapBytes(SubscribeHeaders asked) {
        return SUBSCRIPTION_BYTES
                + asked.options().selector().bytes()
                + 2 * (asked.key().length() + asked.destination().text().length());
    }

    /** The name of the queue that a {@code /temp-queue/} stands for; null if the connection has not used it yet. */
    @Nullable
    String nameOf(StompDestination temporary) {
        TempQueue queue = tempQueues.get(temporary.key());
        return queue == null ? null : queue.name;
    }

    /** Subscribes to a {@code /temp-queue/}, unless the client gets its messages already. */
    CompletableFuture<Void> awaitReplies(StompDestination temporary) {
        SubscribeHeaders asked = SubscribeHeaders.ofReplies(temporary);
        TempQueue known = tempQueues.get(temporary.key());
        if (known != null && (known.isSubscribed || byKey.containsKey(asked.key()))) {
            return StompReplyQueue.DONE;
        }
        checkRoom();
        return tempQueue(temporary).thenComposeAsync(queue -> start(asked, queue.name), context);
    }

    CompletableFuture<?> unsubscribe(StompFrame frame) {
        String id = frame.text("id");
        String destination = frame.text("destination");
        String ofActiveMq = QueueHeaders.activeMqName(frame, clientId);
        boolean deletes = QueueHeaders.isDurable(frame);
        StompSubscription subscription = byKey.get(SubscribeHeaders.key(id, destination));
        if (ofActiveMq != null) {
            return (subscription == null ? StompReplyQueue.DONE : cancel(subscription))
                    .thenComposeAsync(cancelled -> delete(ofActiveMq), context);
        }
        if (id == null && destination == null) {
            throw StompError.of("Missing destination or id", "UNSUBSCRIBE must include a 'destination' or 'id' header");
        }
        if (subscription == null) {
            throw StompError.of(
                    "No subscription found",
                    "UNSUBSCRIBE must refer to an existing subscription.\nSubscription to "
                            + SubscribeHeaders.key(id, destination) + " not found.");
        }
        CompletableFuture<Void> cancelled = cancel(subscription);
        return deletes && subscription.asked.destination().kind() == Kind.TOPIC
                ? cancelled.thenComposeAsync(done -> delete(subscription.queue), context)
                : cancelled;
    }

    private CompletableFuture<Long> delete(String queue) {
        return context.declarations().deleteQueue(queue, false, false);
    }

    private CompletableFuture<Void> cancel(StompSubscription subscription) {
        remove(subscription);
        return subscription.cancel();
    }

    private boolean remove(StompSubscription subscription) {
        queues.forget(subscription.queue);
        boolean wasActive = byKey.remove(subscription.asked.key(), subscription);
        if (wasActive) {
            context.connection().socket().releaseMemory(heapBytes(subscription.asked));
            context.metrics().consumers().dec();
        }
        return wasActive;
    }

    private void ended(StompSubscription subscription, Refusal cause) {
        if (!remove(subscription)) {
            return;
        }
        subscription.cancel();
        if (cause.reason() != ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND) {
            context.replyQueue().fail(StompError.of(cause));
            return;
        }
        SubscribeHeaders asked = subscription.asked;
        StompError error = StompError.of(
                "Server cancelled subscription",
                "No more messages will be delivered for " + asked.key() + ": " + cause.message());
        String id = Objects.requireNonNullElse(asked.id(), asked.destination().text());
        context.metrics().errors().inc();
        context.connection()
                .output()
                .answer(error.head(context.replyQueue().version())
                        .header("subscription", id)
                        .end(error.body()));
    }

    /** The connection ends. */
    void stop() {
        byKey.values().forEach(StompSubscription::cancel);
        context.metrics().consumers().dec(byKey.size());
        byKey.clear();
    }
}
