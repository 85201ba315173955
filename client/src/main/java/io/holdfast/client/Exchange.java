package io.holdfast.client;

import io.holdfast.client.grpc.TypedMessages;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An exchange. It copies each message to the queues and exchanges whose bindings match it.
 *
 * @param namespace AMQP calls it a virtual host
 * @param autoDelete whether it is deleted with its last binding
 * @param internal whether only other exchanges can publish to it
 * @param delayed whether a message with the header {@code x-delay} reaches its queues that many milliseconds later
 * @param arguments such as {@code alternate-exchange}; {@link ExchangeAdmin} lists the types of values
 * @param presetArguments names of the arguments that later declarations need not repeat
 */
public record Exchange(
        String namespace,
        String name,
        Type type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        boolean delayed,
        Map<String, @Nullable Object> arguments,
        Set<String> presetArguments) {

    /** Which bindings get a message. */
    public enum Type {
        /** Those whose key is the routing key. */
        DIRECT,
        /** All. */
        FANOUT,
        /** Those whose key matches the routing key. Dots separate words; {@code *} stands for one word, and {@code #} for any number. */
        TOPIC,
        /** Those whose arguments match the headers. */
        HEADERS,
        /** A type that this client does not know. */
        OTHER
    }

    /** @throws IllegalArgumentException if an argument has a value of another type */
    public Exchange {
        arguments = TypedMessages.copyOf(arguments);
        presetArguments = Set.copyOf(presetArguments);
    }

    /** A durable exchange in the default namespace. */
    public static Exchange of(String name, Type type) {
        return new Exchange(ExchangeAdmin.DEFAULT_NAMESPACE, name, type, true, false, false, false, Map.of(), Set.of());
    }

    public Exchange withNamespace(String namespace) {
        return new Exchange(namespace, name, type, durable, autoDelete, internal, delayed, arguments, presetArguments);
    }

    public Exchange withArguments(Map<String, @Nullable Object> arguments) {
        return new Exchange(namespace, name, type, durable, autoDelete, internal, delayed, arguments, presetArguments);
    }
}
