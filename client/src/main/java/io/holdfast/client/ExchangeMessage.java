package io.holdfast.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.grpc.TypedMessages;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish to an exchange. The body is not copied.
 *
 * @param exchange empty for the default exchange, whose routing keys are the names of queues
 * @param headers {@link ExchangeAdmin} lists the types of values
 * @param properties as AMQP names them, such as {@code content-type}, {@code priority} and {@code expiration}
 */
public record ExchangeMessage(
        String namespace,
        String exchange,
        String routingKey,
        byte[] body,
        Map<String, @Nullable Object> headers,
        Map<String, String> properties) {

    /** @throws IllegalArgumentException if a header has a value of another type */
    public ExchangeMessage {
        headers = TypedMessages.copyOf(headers);
        properties = Map.copyOf(properties);
    }

    /** A message in the default namespace whose body is a text in UTF-8. */
    public static ExchangeMessage of(String exchange, String routingKey, String text) {
        return new ExchangeMessage(
                ExchangeAdmin.DEFAULT_NAMESPACE, exchange, routingKey, text.getBytes(UTF_8), Map.of(), Map.of());
    }
}
