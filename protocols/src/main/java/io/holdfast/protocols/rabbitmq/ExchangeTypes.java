package io.holdfast.protocols.rabbitmq;

import com.google.common.collect.ImmutableBiMap;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.TypedValue;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** RabbitMQ's names for the types of exchanges. */
public final class ExchangeTypes {
    private static final String DELAYED = "x-delayed-message";
    private static final ImmutableBiMap<String, ExchangeType> TYPES = ImmutableBiMap.of(
            "direct",
            ExchangeType.EXCHANGE_TYPE_DIRECT,
            "fanout",
            ExchangeType.EXCHANGE_TYPE_FANOUT,
            "topic",
            ExchangeType.EXCHANGE_TYPE_TOPIC,
            "headers",
            ExchangeType.EXCHANGE_TYPE_HEADERS,
            DELAYED,
            ExchangeType.EXCHANGE_TYPE_UNSPECIFIED); // an argument names it

    private ExchangeTypes() {}

    /** @param refusal gets the message for an unknown type */
    public static Exchange.Builder of(
            String name, Map<String, TypedValue> arguments, Function<String, RuntimeException> refusal) {
        ExchangeType type = TYPES.get(name);
        if (type == null) {
            throw refusal.apply(
                    "unknown exchange type '" + name + "': choose direct, fanout, topic, headers or " + DELAYED);
        }
        return Exchange.newBuilder()
                .setType(type)
                .setDelayed(name.equals(DELAYED))
                .putAllArguments(arguments);
    }

    public static String name(Exchange exchange) {
        return exchange.getDelayed() ? DELAYED : routing(exchange);
    }

    /** Those that declare the exchange again, together with its {@link #name}. */
    public static Map<String, TypedValue> arguments(Exchange exchange) {
        return (exchange.getDelayed()
                        ? exchange.toBuilder()
                                .putArguments("x-delayed-type", TypedValues.of(routing(exchange)))
                                .build()
                        : exchange)
                .getArgumentsMap();
    }

    private static String routing(Exchange exchange) {
        return Objects.requireNonNull(TYPES.inverse().get(exchange.getType()));
    }
}
