package io.holdfast.node.message;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.record.QueuePurpose;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The rules of queues that stand for destinations and subscribers of ActiveMQ. An argument of the declaration chooses them, so they hold
 * for all protocols, and other queues keep theirs.
 */
public final class ActiveMqQueues {
    private static final String DEAD_LETTERS = "ActiveMQ.DLQ";
    private static final String RULES = "holdfast-rules";
    private static final TypedValue OF_QUEUE = TypedValues.of("activemq-queue");
    private static final TypedValue OF_SUBSCRIPTION = TypedValues.of("activemq-subscription");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private ActiveMqQueues() {}

    public static boolean holdFor(QueueDeclaration queue) {
        return isSubscription(queue) || OF_QUEUE.equals(queue.getArgumentsOrDefault(RULES, TypedValues.NULL));
    }

    static boolean isSubscription(QueueDeclaration queue) {
        return OF_SUBSCRIPTION.equals(queue.getArgumentsOrDefault(RULES, TypedValues.NULL));
    }

    /** For the temporary queue of a topic's subscriber. It drops its oldest messages when it is full, and never fails a publisher. */
    public static QueueDeclaration.Builder ofSubscriber(QueueDeclaration.Builder queue) {
        return queue.putArguments(RULES, OF_SUBSCRIPTION);
    }

    /** The queue of a user who may not use ActiveMQ.DLQ keeps its dead letters itself. A queue that exists keeps its settings. */
    public static CompletableFuture<Void> declareDurable(
            BrokerDeclarations broker, DeclaredView view, String name, QueuePurpose purpose) {
        QueueDeclaration plain =
                QueueDeclaration.newBuilder().setName(name).setDurable(true).build();
        if (name.equals(DEAD_LETTERS)) {
            return declare(broker, plain, purpose);
        }
        Map<String, TypedValue> arguments = Map.of(
                RULES,
                purpose == QueuePurpose.SUBSCRIPTION ? OF_SUBSCRIPTION : OF_QUEUE,
                "x-dead-letter-exchange",
                TypedValues.of(""),
                "x-dead-letter-routing-key",
                TypedValues.of(DEAD_LETTERS));
        QueueDeclaration withRules = plain.toBuilder()
                .putAllArguments(arguments)
                .addAllPresetArguments(new TreeSet<>(arguments.keySet()))
                .build();
        CompletableFuture<Void> target =
                view.hasQueue(DEAD_LETTERS) ? DONE : declareDurable(broker, view, DEAD_LETTERS, QueuePurpose.QUEUE);
        return ifRefused(
                target.thenCompose(ok -> declare(broker, withRules, purpose)),
                ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                () -> declare(broker, plain, purpose));
    }

    private static CompletableFuture<Void> declare(
            BrokerDeclarations broker, QueueDeclaration queue, QueuePurpose purpose) {
        return ifRefused(
                CompletableFuture.allOf(broker.declareQueue(queue, purpose)),
                ErrorReason.ERROR_REASON_DECLARATION_MISMATCH,
                () -> DONE);
    }

    private static CompletableFuture<Void> ifRefused(
            CompletableFuture<Void> first, ErrorReason reason, Supplier<CompletableFuture<Void>> instead) {
        return first.exceptionallyCompose(
                failure -> FutureFailures.of(failure) instanceof Refusal refusal && refusal.reason() == reason
                        ? instead.get()
                        : first);
    }

    /**
     * Sends a persistent dead letter on, with its origin and its cause. Any other ends if it has expired, and otherwise goes to the
     * dead-letter topic of its queue.
     *
     * @param reason as the consumer has given it; can be empty
     */
    public static CompletableFuture<DeadLetterRoute.Result> sendDeadLetter(
            QueueDeclaration queue,
            BrokerMessage message,
            DeadLetterRoute.Cause cause,
            String reason,
            Function<BrokerMessage, CompletableFuture<DeadLetterRoute.Result>> route) {
        long expirationMs = JmsFields.expirationMs(message);
        // A client rejects the messages that expire in its prefetch buffer.
        boolean hasExpired = cause == DeadLetterRoute.Cause.EXPIRED
                || (reason.isEmpty() && expirationMs > 0 && expirationMs <= WallClock.millis());
        if (!JmsFields.isPersistent(message)) {
            return CompletableFuture.completedFuture(
                    hasExpired ? DeadLetterRoute.Result.STORED : DeadLetterRoute.Result.UNFIT);
        }
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        headers.put(
                JmsFields.ORIGIN,
                TypedValues.of(
                        isSubscription(queue)
                                ? JmsFields.TOPIC + message.routingKey()
                                : JmsFields.QUEUE + queue.getName()));
        headers.putIfAbsent("originalExpiration", TypedValues.of(expirationMs));
        String why = hasExpired ? "Message Expired. Expiration:" + expirationMs : reason;
        if (!why.isEmpty()) {
            headers.put("dlqDeliveryFailureCause", TypedValues.of("java.lang.Throwable: " + why));
        }
        return route.apply(message.withHeaders(headers));
    }
}
