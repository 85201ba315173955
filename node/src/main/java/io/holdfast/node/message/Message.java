package io.holdfast.node.message;

import com.google.protobuf.ByteString;
import io.holdfast.v1.TypedValue;
import java.util.Map;

/**
 * A message as exchanges and declared queues know it. {@link MessageRecords} stores it as a record.
 *
 * @param exchange where it was published; empty for the default exchange, whose routing keys are the names of queues
 */
public record Message(
        String exchange,
        String routingKey,
        MessageProperties properties,
        Map<String, TypedValue> headers,
        ByteString body) {
    public Message withAddress(String newExchange, String newRoutingKey) {
        return new Message(newExchange, newRoutingKey, properties, headers, body);
    }

    public Message withProperties(MessageProperties changed) {
        return new Message(exchange, routingKey, changed, headers, body);
    }

    public Message withHeaders(Map<String, TypedValue> changed) {
        return new Message(exchange, routingKey, properties, changed, body);
    }
}
