package io.holdfast.client;

import io.holdfast.client.grpc.TypedMessages;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a queue or an exchange get the matching messages of an exchange. All components together identify it.
 *
 * @param namespace of both the source and the destination
 * @param source the exchange whose messages it copies
 * @param key what direct and topic exchanges compare with the routing key
 * @param arguments what a headers exchange compares with the headers; {@link ExchangeAdmin} lists the types of values
 */
public record Binding(
        String namespace,
        String source,
        DestinationType destinationType,
        String destination,
        String key,
        Map<String, @Nullable Object> arguments) {

    /** Queues and exchanges can have the same names. */
    public enum DestinationType {
        QUEUE,
        EXCHANGE
    }

    /** @throws IllegalArgumentException if an argument has a value of another type */
    public Binding {
        arguments = TypedMessages.copyOf(arguments);
    }

    /** A binding in the default namespace. */
    public static Binding toQueue(String source, String queue, String key) {
        return new Binding(ExchangeAdmin.DEFAULT_NAMESPACE, source, DestinationType.QUEUE, queue, key, Map.of());
    }

    /** A binding in the default namespace. */
    public static Binding toExchange(String source, String exchange, String key) {
        return new Binding(ExchangeAdmin.DEFAULT_NAMESPACE, source, DestinationType.EXCHANGE, exchange, key, Map.of());
    }

    public Binding withNamespace(String namespace) {
        return new Binding(namespace, source, destinationType, destination, key, arguments);
    }

    public Binding withArguments(Map<String, @Nullable Object> arguments) {
        return new Binding(namespace, source, destinationType, destination, key, arguments);
    }
}
