package io.holdfast.node.message;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueuePriority;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The rules of RabbitMQ 4 for quorum queues. They hold for those that are declared from feature level 3 on. The queue's group records that
 * by its priority, so a restored queue keeps its rules.
 */
public final class QuorumQueues {
    private static final String DELIVERY_LIMIT = "x-delivery-limit";
    private static final long DELIVERY_LIMIT_DEFAULT = 20;
    private static final List<String> OF_CLASSIC_QUEUES =
            List.of("x-max-priority", "x-queue-mode", "x-queue-version", "x-queue-master-locator");

    private QuorumQueues() {}

    /** Whether these rules hold for the queue of a group. */
    public static boolean holdFor(QueueConfig group) {
        return group.getPriority() == QueuePriority.QUEUE_PRIORITY_QUORUM;
    }

    /** @throws Refusal if a quorum queue cannot have one of the arguments */
    public static void check(QueueDeclaration declaration) {
        QueueSettings.arguments(declaration)
                .refuse(OF_CLASSIC_QUEUES, "leave it out: only classic queues have this argument");
    }

    /** With the default delivery limit, and without the arguments of classic queues, which a repeated declaration may have. */
    public static QueueDeclaration effective(QueueDeclaration declaration) {
        QueueDeclaration.Builder effective = declaration.toBuilder();
        OF_CLASSIC_QUEUES.forEach(effective::removeArguments);
        if (declaration.getArgumentsOrDefault(DELIVERY_LIMIT, TypedValues.NULL).equals(TypedValues.NULL)) {
            effective.putArguments(DELIVERY_LIMIT, TypedValues.of(DELIVERY_LIMIT_DEFAULT));
        }
        return effective.build();
    }

    /** A quorum queue has no exclusive consumers. */
    public static ConsumerOptions effective(ConsumerOptions options, String queue) {
        if (options.isExclusive()) {
            IgnoredArguments.log("exclusive", "a consumer of quorum queue", queue);
        }
        return new ConsumerOptions(
                options.name(),
                false,
                options.priority(),
                options.credits(),
                options.selector(),
                options.isDominant(),
                options.bound());
    }

    /** @param deliveries this one included. The header counts only the earlier ones, and the first delivery has none */
    public static BrokerMessage withDeliveryCount(BrokerMessage message, int deliveries) {
        if (deliveries <= 1) {
            return message;
        }
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        headers.put("x-delivery-count", TypedValues.of(deliveries - 1L));
        return message.withHeaders(headers);
    }
}
