package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.v1.Binding;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.TypedValue;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The bindings of one AMQP exchange, arranged so that a search does not visit them all. One thread at a time changes it. Any thread searches,
 * and finds each binding that is there during the whole search.
 */
interface BindingIndex {
    void add(Binding binding);

    void remove(Binding binding);

    /** A binding can be found several times. */
    void match(List<String> keys, Map<String, TypedValue> headers, Consumer<Binding> found);

    static BindingIndex of(ExchangeType type) {
        return switch (type) {
            case EXCHANGE_TYPE_TOPIC -> new TopicIndex();
            case EXCHANGE_TYPE_HEADERS -> new HeadersIndex();
            case EXCHANGE_TYPE_FANOUT -> new KeyIndex(false);
            default -> new KeyIndex(true);
        };
    }
}
