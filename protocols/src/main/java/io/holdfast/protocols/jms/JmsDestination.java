package io.holdfast.protocols.jms;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.JmsFields;
import io.holdfast.v1.Binding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a client sends or consumes.
 *
 * @param exchange that its messages are published to
 * @param name as its client knows it; the routing key of an {@link Kind#EXCHANGE}
 */
public record JmsDestination(Kind kind, String exchange, String name) {
    public static final String TEMPORARY_PREFIX = JmsFields.TEMPORARY;
    private static final String TOPICS = "amq.topic";
    private static final String TOPIC_ADDRESS = JmsFields.TOPIC;
    private static final String QUEUE_ADDRESS = JmsFields.QUEUE;

    public enum Kind {
        /** Declared at its first use. */
        QUEUE("", ""),
        TOPIC(TOPICS, ""),
        TEMPORARY_QUEUE("", JmsFields.TEMPORARY_QUEUE),
        /** An empty exclusive queue says that it exists. */
        TEMPORARY_TOPIC("amq.direct", JmsFields.TEMPORARY_TOPIC),
        /** With the default exchange, a queue that must exist. */
        EXCHANGE("", "");

        private final String exchange;
        private final String prefix;

        Kind(String exchange, String prefix) {
            this.exchange = exchange;
            this.prefix = prefix;
        }

        public JmsDestination named(String name) {
            return new JmsDestination(this, exchange, name);
        }
    }

    /** Reverses {@link #address}, and understands the reply addresses of other protocols. */
    public static JmsDestination ofAddress(String address) {
        for (Kind kind : List.of(Kind.TEMPORARY_QUEUE, Kind.TEMPORARY_TOPIC)) {
            if (address.startsWith(kind.prefix)) {
                return kind.named(address.substring(kind.prefix.length()));
            }
        }
        if (address.startsWith(TOPIC_ADDRESS)) {
            return Kind.TOPIC.named(address.substring(TOPIC_ADDRESS.length()));
        }
        return Kind.QUEUE.named(address.substring(address.startsWith(QUEUE_ADDRESS) ? QUEUE_ADDRESS.length() : 0));
    }

    /** As the reply address of a message. */
    public String address() {
        return kind == Kind.TOPIC
                ? TOPIC_ADDRESS + name
                : kind == Kind.QUEUE && name.startsWith("/") ? QUEUE_ADDRESS + name : key();
    }

    /** Its routing key, which is also the name of its queue. */
    public String key() {
        return kind.prefix + name;
    }

    /** Whether each consumer needs a queue that is bound to it. */
    public boolean isTopic() {
        return !exchange.isEmpty();
    }

    public boolean isTemporary() {
        return !kind.prefix.isEmpty();
    }

    /** The destination that a consumer of this one sees in a message. */
    public JmsDestination shownFor(BrokerMessage message) {
        return kind == Kind.TOPIC && !message.routingKey().isBlank() ? Kind.TOPIC.named(message.routingKey()) : this;
    }

    Binding binding(String queue) {
        boolean hasTail = kind == Kind.TOPIC && (name.equals(">") || name.endsWith(".>"));
        return Binding.newBuilder()
                .setSource(exchange)
                .setKey(hasTail ? name.substring(0, name.length() - 1) + "#" : key())
                .setQueue(queue)
                .build();
    }

    /** @throws Refusal if its name asks for a feature of ActiveMQ that Holdfast lacks */
    void check() {
        if (kind == Kind.EXCHANGE) {
            return;
        }
        if (name.isEmpty() || name.contains(",")) {
            throw Refusal.invalid("name one destination: composite destinations are not supported");
        }
        if (kind == Kind.QUEUE && (name.contains("*") || name.contains(">")) && virtualTopic() == null) {
            throw Refusal.invalid("name one queue: only topics have wildcards");
        }
        if (kind == Kind.TOPIC && name.startsWith("ActiveMQ.Advisory.")) {
            throw Refusal.invalid("use the metrics or the console: advisory topics are not supported");
        }
    }

    /** The topic that feeds the queue {@code Consumer.NAME.VirtualTopic.TOPIC}; null for other destinations. */
    @Nullable
    JmsDestination virtualTopic() {
        int start = name.startsWith("Consumer.") ? name.indexOf('.', "Consumer.".length()) + 1 : 0;
        return kind == Kind.QUEUE && start > 0 && name.startsWith("VirtualTopic.", start)
                ? Kind.TOPIC.named(name.substring(start))
                : null;
    }
}
