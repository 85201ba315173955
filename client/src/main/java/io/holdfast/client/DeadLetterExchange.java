package io.holdfast.client;

import org.jspecify.annotations.Nullable;

/**
 * An exchange that gets the dead letters of a queue group, at least once and in order. If it routes a letter nowhere, the letter goes to
 * the dead-letter topic, unless it has expired or overflowed.
 *
 * <p>Use the builder: the constructor changes when settings are added.
 *
 * @param namespace empty: "/"
 * @param exchange empty: the default exchange, whose routing keys are the names of queues
 * @param routingKey null: each message keeps its own
 * @param queue the name of the queue in the header x-death. Empty: that of the topic
 */
public record DeadLetterExchange(
        String namespace, String exchange, @Nullable String routingKey, String queue) {

    public static Builder builder() {
        return new Builder();
    }

    /** Starts with these values. */
    public Builder toBuilder() {
        return builder()
                .namespace(namespace)
                .exchange(exchange)
                .routingKey(routingKey)
                .queue(queue);
    }

    /** Each method sets the component of its name; see {@link DeadLetterExchange}. Not thread-safe. */
    public static final class Builder {
        private String namespace = "";
        private String exchange = "";
        private @Nullable String routingKey;
        private String queue = "";

        private Builder() {}

        public Builder namespace(String namespace) {
            this.namespace = namespace;
            return this;
        }

        public Builder exchange(String exchange) {
            this.exchange = exchange;
            return this;
        }

        public Builder routingKey(@Nullable String routingKey) {
            this.routingKey = routingKey;
            return this;
        }

        public Builder queue(String queue) {
            this.queue = queue;
            return this;
        }

        public DeadLetterExchange build() {
            return new DeadLetterExchange(namespace, exchange, routingKey, queue);
        }
    }
}
