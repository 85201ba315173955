package io.holdfast.node.message;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import io.holdfast.v1.TypedValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message of AMQP or STOMP, as exchanges and declared queues handle it. {@link MessageRecords} stores it as a record.
 *
 * @param exchange where it was published; empty for the default exchange, whose routing keys are the names of queues
 */
public record BrokerMessage(
        String exchange,
        String routingKey,
        MessageProperties properties,
        Map<String, TypedValue> headers,
        ByteString body) {
    public static final BrokerMessage EMPTY =
            new BrokerMessage("", "", MessageProperties.NONE, Map.of(), ByteString.EMPTY);

    /** A header with milliseconds: each queue gets the message that much later, and without this header. */
    public static final String DELAY = "holdfast-delay-ms";

    public BrokerMessage withAddress(String newExchange, String newRoutingKey) {
        return new BrokerMessage(newExchange, newRoutingKey, properties, headers, body);
    }

    public BrokerMessage withProperties(MessageProperties changed) {
        return new BrokerMessage(exchange, routingKey, changed, headers, body);
    }

    public BrokerMessage withHeaders(Map<String, TypedValue> changed) {
        return new BrokerMessage(exchange, routingKey, properties, changed, body);
    }

    /** The id by which a repeated send is recognized, or null. In AMQP 0.9.1 and STOMP, different messages can have the same id. */
    public @Nullable String dedupId() {
        return headers.containsKey(JmsFields.BODY) && !headers.containsKey(JmsFields.OF_STOMP)
                ? Strings.emptyToNull(properties.text(MessageProperty.MESSAGE_ID))
                : null;
    }
}
