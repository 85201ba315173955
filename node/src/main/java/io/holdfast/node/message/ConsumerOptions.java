package io.holdfast.node.message;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The options of a queue's consumer in AMQP, STOMP or MQTT.
 *
 * @param name shown to operators; any text
 * @param isExclusive no other consumer may use the queue meanwhile
 * @param priority a consumer with credit gets messages before those with a lower priority
 * @param credits each message takes one from each of them, until it is settled; consumers can share one
 * @param isDominant other consumers can stay, but get nothing meanwhile. Of several, the oldest with the highest priority is served
 * @param bound null for a consumer of all partitions
 */
public record ConsumerOptions(
        String name,
        boolean isExclusive,
        int priority,
        List<Credit> credits,
        MessageSelector selector,
        boolean isDominant,
        @Nullable PartitionTerms bound) {
    /** When a dominant consumer has left, the others wait so long at most for its messages to return, so that they get these first. */
    public static final Duration HANDOVER_MAX = Duration.ofSeconds(2);

    /** The arguments that RabbitMQ refuses for the consumers of a queue. */
    public static final List<String> OF_STREAMS =
            List.of("x-stream-offset", "x-stream-filter", "x-stream-match-unfiltered");

    public static final String INSTEAD_OF_STREAMS = "Holdfast has no streams; read the queue's topic instead";

    public ConsumerOptions(String name, boolean isExclusive, int priority, List<Credit> credits) {
        this(name, isExclusive, priority, credits, MessageSelector.ALL);
    }

    public ConsumerOptions(
            String name, boolean isExclusive, int priority, List<Credit> credits, MessageSelector selector) {
        this(name, isExclusive, priority, credits, selector, false);
    }

    public ConsumerOptions(
            String name,
            boolean isExclusive,
            int priority,
            List<Credit> credits,
            MessageSelector selector,
            boolean isDominant) {
        this(name, isExclusive, priority, credits, selector, isDominant, null);
    }

    /** The same consumer in one partition. */
    public ConsumerOptions in(PartitionTerms terms) {
        return new ConsumerOptions(name, isExclusive, priority, credits, selector, isDominant, terms);
    }

    public OptionalInt partition() {
        return bound == null ? OptionalInt.empty() : OptionalInt.of(bound.partition());
    }

    /** A consumer that asks to be both dominant and exclusive is only dominant. */
    public ConsumerOptions effective() {
        return new ConsumerOptions(name, isExclusive && !isDominant, priority, credits, selector, isDominant, bound);
    }
}
