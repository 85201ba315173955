package io.holdfast.node.message;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.QueueDeclaration;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of an AMQP or STOMP queue, logged or temporary. Null stands for no limit, or no such setting.
 *
 * @param expires the queue is deleted when it was not used for so long
 * @param deadLetterExchange empty for the default exchange
 * @param priorityMax 0: priorities have no effect
 * @param deliveryLimit how often a message may return to the queue; the next time it becomes a dead letter
 * @param consumerTimeout how long a consumer may hold a message
 */
public record QueueSettings(
        boolean isQuorum,
        @Nullable Duration messageTtl,
        @Nullable Duration expires,
        @Nullable Long lengthMax,
        @Nullable Long bytesMax,
        Overflow overflow,
        @Nullable String deadLetterExchange,
        @Nullable String deadLetterRoutingKey,
        int priorityMax,
        boolean isSingleActiveConsumer,
        @Nullable Long deliveryLimit,
        @Nullable Duration consumerTimeout) {
    /** The longest time in an argument or an expiration: ten years, as in RabbitMQ. */
    public static final long MILLIS_MAX = 315_360_000_000L;

    private static final int PRIORITY_MAX = 255;
    private static final List<String> LOCATORS =
            List.of("client-local", "balanced", "min-masters", "random", "least-leaders");
    private static final List<String> OF_STREAMS =
            List.of("x-max-age", "x-stream-max-segment-size-bytes", "x-initial-cluster-size");

    /** What a queue does with a new message when it is full. */
    public enum Overflow {
        DROP_HEAD,
        REJECT_PUBLISH,
        REJECT_PUBLISH_DLX
    }

    /** @throws Refusal if an argument is invalid, or asks for something that queues do not do */
    public static QueueSettings of(QueueDeclaration declaration) {
        return read(declaration, arguments(declaration));
    }

    /**
     * The arguments that mean nothing to a queue.
     *
     * @throws Refusal like {@link #of}
     */
    public static List<String> ignored(QueueDeclaration declaration) {
        DeclarationArguments arguments = arguments(declaration);
        read(declaration, arguments);
        return arguments.unread();
    }

    static DeclarationArguments arguments(QueueDeclaration declaration) {
        return new DeclarationArguments("queue '" + declaration.getName() + "'", declaration.getArgumentsMap());
    }

    private static QueueSettings read(QueueDeclaration declaration, DeclarationArguments arguments) {
        skipWhatRabbitMqIgnores(arguments);
        boolean isQuorum = arguments.choice("x-queue-type", List.of("classic", "quorum")) == 1;
        if (isQuorum && (!declaration.getDurable() || declaration.getExclusive() || declaration.getAutoDelete())) {
            throw arguments.invalid("x-queue-type", "a quorum queue is durable, and neither exclusive nor auto-delete");
        }
        String exchange = arguments.name("x-dead-letter-exchange");
        String routingKey = arguments.name("x-dead-letter-routing-key");
        if (routingKey != null && exchange == null) {
            throw arguments.invalid("x-dead-letter-routing-key", "set x-dead-letter-exchange too");
        }
        Long priorityMax = arguments.integer("x-max-priority", 0, PRIORITY_MAX);
        Long deliveryLimit = arguments.integer("x-delivery-limit", -1, Long.MAX_VALUE);
        QueueSettings settings = new QueueSettings(
                isQuorum,
                millis(arguments, "x-message-ttl", 0),
                millis(arguments, "x-expires", 1),
                arguments.integer("x-max-length", 0, Long.MAX_VALUE),
                arguments.integer("x-max-length-bytes", 0, Long.MAX_VALUE),
                Overflow.values()[
                        arguments.choice("x-overflow", List.of("drop-head", "reject-publish", "reject-publish-dlx"))],
                exchange,
                routingKey,
                priorityMax == null ? 0 : priorityMax.intValue(),
                arguments.flag("x-single-active-consumer"),
                deliveryLimit == null || deliveryLimit < 0 ? null : deliveryLimit,
                millis(arguments, "x-consumer-timeout", 1));
        checkHints(arguments);
        arguments.refuse(OF_STREAMS, "leave it out, or use a topic: only streams have this argument");
        return settings;
    }

    /** Reads only {@code x-overflow} of a valid declaration, and so is cheap enough for each message. */
    public static boolean rejectsWhenFull(QueueDeclaration declaration) {
        return declaration
                .getArgumentsOrDefault("x-overflow", TypedValues.NULL)
                .getText()
                .toStringUtf8()
                .startsWith("reject-publish");
    }

    /** Whether a message that a temporary queue has rejected must not be offered again: it is a dead letter now, or it never fits. */
    public boolean rejectsForGood(BrokerMessage message) {
        return (overflow == Overflow.REJECT_PUBLISH_DLX && deadLetterExchange != null)
                || exceedsLimits(1, message.body().size());
    }

    /** Whether so many ready messages are more than the declaration permits. */
    public boolean exceedsLimits(long messages, long bodyBytes) {
        return (lengthMax != null && messages > lengthMax) || (bytesMax != null && bodyBytes > bytesMax);
    }

    /** Whether a temporary queue can lose messages for which it has no room, instead of failing their publishers. Cheap enough for each message. */
    public static boolean mayLoseMessages(QueueDeclaration declaration) {
        return ActiveMqQueues.isSubscription(declaration);
    }

    /** Whether such a queue should make the publisher of the message wait instead. */
    public static boolean isKeptForSubscriber(BrokerMessage message) {
        return JmsFields.isMarkedPersistent(message);
    }

    /** Whether a temporary queue drops this dead letter although it has a dead-letter exchange. */
    public static boolean dropsDeadLetter(
            QueueDeclaration declaration, BrokerMessage message, DeadLetterRoute.Cause cause) {
        return ActiveMqQueues.dropsFromTemporary(declaration, message, cause);
    }

    /** Whether the dead letters of a logged queue wait while their next queue is full or missing. Equivalent declarations can differ in this. */
    public static boolean waitsForTargets(QueueDeclaration declaration) {
        return TypedValues.of("at-least-once")
                .equals(declaration.getArgumentsMap().get("x-dead-letter-strategy"));
    }

    /** RabbitMQ refuses the invalid values of all other arguments. */
    private static void skipWhatRabbitMqIgnores(DeclarationArguments arguments) {
        arguments.skipIf("x-queue-type", TypedValues.of("undefined")::equals);
        arguments.skipIf(
                "x-queue-master-locator",
                value -> !LOCATORS.contains(value.getText().toStringUtf8()));
        for (String name : List.of("x-delivery-limit", "x-consumer-timeout", "x-quorum-target-group-size")) {
            arguments.skipIf(name, value -> TypedValues.integer(value) == null);
        }
    }

    private static @Nullable Duration millis(DeclarationArguments arguments, String name, long min) {
        Long millis = arguments.integer(name, min, MILLIS_MAX);
        return millis == null ? null : Duration.ofMillis(millis);
    }

    /** These tell RabbitMQ where and how to store a queue. No client can see their effect, and the cluster decides these things itself. */
    private static void checkHints(DeclarationArguments arguments) {
        arguments.choice("x-queue-mode", List.of("default", "lazy"));
        arguments.integer("x-queue-version", 1, 2);
        arguments.choice("x-queue-master-locator", LOCATORS);
        arguments.choice("x-queue-leader-locator", LOCATORS);
        arguments.choice("x-dead-letter-strategy", List.of("at-most-once", "at-least-once"));
        for (String name : List.of(
                "x-quorum-initial-group-size",
                "x-quorum-target-group-size",
                "x-max-in-memory-length",
                "x-max-in-memory-bytes")) {
            arguments.integer(name, 0, Long.MAX_VALUE);
        }
    }
}
