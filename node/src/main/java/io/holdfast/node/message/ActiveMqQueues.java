package io.holdfast.node.message;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerDeclarations.Declared;
import io.holdfast.record.QueuePurpose;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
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

    static boolean holdFor(QueueDeclaration queue) {
        return isSubscription(queue) || OF_QUEUE.equals(queue.getArgumentsOrDefault(RULES, TypedValues.NULL));
    }

    static boolean isSubscription(QueueDeclaration queue) {
        return OF_SUBSCRIPTION.equals(queue.getArgumentsOrDefault(RULES, TypedValues.NULL));
    }

    /** For the temporary queue of a topic's subscriber. When it is full, it evicts the oldest messages that are not persistent. */
    public static CompletableFuture<Declared> declareSubscriber(
            BrokerDeclarations broker, DeclaredView view, QueueDeclaration.Builder queue, QueuePurpose purpose) {
        return declareTemporary(
                broker, view, queue.putArguments(RULES, OF_SUBSCRIPTION).build(), purpose);
    }

    public static CompletableFuture<Declared> declareTemporaryQueue(
            BrokerDeclarations broker, DeclaredView view, QueueDeclaration.Builder queue) {
        return declareTemporary(
                broker, view, queue.putArguments(RULES, OF_QUEUE).build(), QueuePurpose.QUEUE);
    }

    /**
     * The queue of a user who may not use ActiveMQ.DLQ has no dead letters. A queue that exists keeps its settings. A failure to declare
     * ActiveMQ.DLQ refuses no client: the dead-letter topic of temporary queues takes the letters while that queue is missing.
     */
    private static CompletableFuture<Declared> declareTemporary(
            BrokerDeclarations broker, DeclaredView view, QueueDeclaration queue, QueuePurpose purpose) {
        Supplier<CompletableFuture<Declared>> plain = () -> broker.declareQueue(queue, purpose);
        if (!view.mayPublishTo(DEAD_LETTERS)) {
            return plain.get();
        }
        return ifRefused(
                declareDeadLetters(broker, view)
                        .exceptionally(missing -> null)
                        .thenCompose(ok -> broker.declareQueue(withDeadLetters(queue.toBuilder()), purpose)),
                Set.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED, ErrorReason.ERROR_REASON_DECLARATION_MISMATCH),
                plain);
    }

    /** The queue of a user who may not use ActiveMQ.DLQ keeps its dead letters itself. A queue that exists keeps its settings. */
    public static CompletableFuture<Void> declareDurable(
            BrokerDeclarations broker, DeclaredView view, String name, QueuePurpose purpose) {
        QueueDeclaration plain =
                QueueDeclaration.newBuilder().setName(name).setDurable(true).build();
        if (name.equals(DEAD_LETTERS)) {
            return declare(broker, plain, purpose);
        }
        QueueDeclaration withRules = withDeadLetters(plain.toBuilder()
                .putArguments(RULES, purpose == QueuePurpose.SUBSCRIPTION ? OF_SUBSCRIPTION : OF_QUEUE));
        return ifRefused(
                declareDeadLetters(broker, view).thenCompose(ok -> declare(broker, withRules, purpose)),
                Set.of(ErrorReason.ERROR_REASON_PERMISSION_DENIED),
                () -> declare(broker, plain, purpose));
    }

    private static QueueDeclaration withDeadLetters(QueueDeclaration.Builder queue) {
        queue.putArguments("x-dead-letter-exchange", TypedValues.of(""))
                .putArguments("x-dead-letter-routing-key", TypedValues.of(DEAD_LETTERS));
        return queue.addAllPresetArguments(new TreeSet<>(queue.getArgumentsMap().keySet()))
                .build();
    }

    private static CompletableFuture<Void> declareDeadLetters(BrokerDeclarations broker, DeclaredView view) {
        return view.hasQueue(DEAD_LETTERS) ? DONE : declareDurable(broker, view, DEAD_LETTERS, QueuePurpose.QUEUE);
    }

    private static CompletableFuture<Void> declare(
            BrokerDeclarations broker, QueueDeclaration queue, QueuePurpose purpose) {
        return ifRefused(
                CompletableFuture.allOf(broker.declareQueue(queue, purpose)),
                Set.of(ErrorReason.ERROR_REASON_DECLARATION_MISMATCH),
                () -> DONE);
    }

    private static <T> CompletableFuture<T> ifRefused(
            CompletableFuture<T> first, Set<ErrorReason> reasons, Supplier<CompletableFuture<T>> instead) {
        return first.exceptionallyCompose(
                failure -> FutureFailures.of(failure) instanceof Refusal refusal && reasons.contains(refusal.reason())
                        ? instead.get()
                        : first);
    }

    /**
     * Whether a temporary queue makes no dead letter of a message. ActiveMQ takes a subscriber's rejection as an acknowledgement. A subscriber
     * also gets the messages of protocols without a delivery mode, which must not fill ActiveMQ.DLQ.
     */
    static boolean dropsFromTemporary(QueueDeclaration queue, BrokerMessage message, DeadLetterRoute.Cause cause) {
        return isSubscription(queue)
                ? cause == DeadLetterRoute.Cause.REJECTED || !JmsFields.isMarkedPersistent(message)
                : holdFor(queue) && !JmsFields.isPersistent(message);
    }

    /**
     * Sends a persistent dead letter on, with its origin and its cause. Any other ends if it has expired, and otherwise goes to the
     * dead-letter topic of its queue.
     *
     * @param reason as the consumer has given it; can be empty
     */
    static CompletableFuture<DeadLetterRoute.Result> sendDeadLetter(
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
        headers.put(JmsFields.ORIGIN, TypedValues.of(origin(queue, message)));
        headers.putIfAbsent("originalExpiration", TypedValues.of(expirationMs));
        boolean isEvicted = cause == DeadLetterRoute.Cause.MAXLEN && isSubscription(queue);
        String why = hasExpired
                ? "Message Expired. Expiration:" + expirationMs
                : isEvicted ? "Subscription discard. ID:" + queue.getName() : reason;
        if (!why.isEmpty()) {
            headers.put("dlqDeliveryFailureCause", TypedValues.of("java.lang.Throwable: " + why));
        }
        return route.apply(message.withHeaders(headers));
    }

    private static String origin(QueueDeclaration queue, BrokerMessage message) {
        boolean isTopic = isSubscription(queue);
        String name = isTopic ? message.routingKey() : queue.getName();
        return name.startsWith(JmsFields.TEMPORARY) ? name : (isTopic ? JmsFields.TOPIC : JmsFields.QUEUE) + name;
    }
}
