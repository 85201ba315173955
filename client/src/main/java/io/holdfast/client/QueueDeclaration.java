package io.holdfast.client;

import io.holdfast.client.grpc.TypedMessages;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The name and the settings of a queue that exchanges can route to.
 *
 * @param namespace AMQP calls it a virtual host
 * @param exclusive whether it belongs to one connection of AMQP or STOMP, and ends with it
 * @param autoDelete whether it is deleted when its last consumer leaves
 * @param arguments as RabbitMQ names them, such as {@code x-message-ttl}; {@link ExchangeAdmin} lists the types of values
 * @param presetArguments names of the arguments that later declarations need not repeat
 */
public record QueueDeclaration(
        String namespace,
        String name,
        boolean durable,
        boolean exclusive,
        boolean autoDelete,
        Map<String, @Nullable Object> arguments,
        Set<String> presetArguments) {

    /** @throws IllegalArgumentException if an argument has a value of another type */
    public QueueDeclaration {
        arguments = TypedMessages.copyOf(arguments);
        presetArguments = Set.copyOf(presetArguments);
    }

    /** A durable queue in the default namespace. */
    public static QueueDeclaration of(String name) {
        return new QueueDeclaration(ExchangeAdmin.DEFAULT_NAMESPACE, name, true, false, false, Map.of(), Set.of());
    }

    public QueueDeclaration withNamespace(String namespace) {
        return new QueueDeclaration(namespace, name, durable, exclusive, autoDelete, arguments, presetArguments);
    }

    public QueueDeclaration withArguments(Map<String, @Nullable Object> arguments) {
        return new QueueDeclaration(namespace, name, durable, exclusive, autoDelete, arguments, presetArguments);
    }

    /** Whether its messages are in the memory of one node, instead of a topic. */
    public boolean isTemporary() {
        return exclusive || (autoDelete && !durable);
    }
}
