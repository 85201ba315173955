package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.TypedValue;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The keys by which an AMQP message is routed: its own, and those in its headers CC and BCC. */
public final class RoutingKeys {
    public static final String CC = "CC";
    public static final int KEY_BYTES_MAX = 255;

    public static final String BCC = "BCC";
    private static final int KEYS_MAX = 1000;

    private RoutingKeys() {}

    /** @throws Refusal if one of the headers is no list, or the keys exceed a limit */
    public static List<String> of(BrokerMessage message) {
        checkSize(message.routingKey().getBytes(StandardCharsets.UTF_8).length);
        Map<String, TypedValue> headers = message.headers();
        if (!headers.containsKey(CC) && !headers.containsKey(BCC)) {
            return List.of(message.routingKey());
        }
        Set<String> keys = new LinkedHashSet<>();
        keys.add(message.routingKey());
        add(headers, CC, keys);
        add(headers, BCC, keys);
        return List.copyOf(keys);
    }

    /** As in RabbitMQ, elements that are no text do not count. */
    private static void add(Map<String, TypedValue> headers, String name, Set<String> keys) {
        TypedValue header = headers.get(name);
        if (header == null) {
            return;
        }
        if (!header.hasList() || header.getList().getValuesCount() > KEYS_MAX) {
            throw Refusal.invalid(
                    "invalid message: make the header " + name + " a list of at most " + KEYS_MAX + " routing keys");
        }
        for (TypedValue key : header.getList().getValuesList()) {
            checkSize(key.getText().size());
            if (key.hasText()) {
                keys.add(key.getText().toStringUtf8());
            }
        }
    }

    private static void checkSize(int bytes) {
        if (bytes > KEY_BYTES_MAX) {
            throw Refusal.invalid("shorten the routing key to " + KEY_BYTES_MAX + " bytes: it has " + bytes);
        }
    }

    /** The message as its consumers get it. */
    public static BrokerMessage withoutHidden(BrokerMessage message) {
        if (!message.headers().getOrDefault(BCC, TypedValues.NULL).hasList()) {
            return message;
        }
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        headers.remove(BCC);
        return message.withHeaders(headers);
    }
}
