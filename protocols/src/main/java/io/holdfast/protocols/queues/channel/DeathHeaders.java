package io.holdfast.protocols.queues.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute.Cause;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.TypedValues;
import io.holdfast.protocols.queues.exchange.route.RoutingKeys;
import io.holdfast.v1.TypedValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The history of a dead letter, in the headers that RabbitMQ writes. x-death has an entry for each queue and reason, the latest first. */
final class DeathHeaders {
    private static final String HISTORY = "x-death";
    /** Has the queues of {@link #cycle}. Consumers do not get it, so a message that a client publishes again starts without it. */
    private static final String PATH = "x-death-path";

    private static final String QUEUE = "queue";
    private static final String REASON = "reason";
    private static final String COUNT = "count";

    private DeathHeaders() {}

    /**
     * The message as its dead-letter exchange gets it. It does not expire again.
     *
     * @param routingKey replaces all keys of the message; null: they stay
     */
    static BrokerMessage noted(
            BrokerMessage message,
            String queue,
            Cause cause,
            String exchange,
            @Nullable String routingKey,
            long nowMs) {
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        Map<String, TypedValue> death = death(message, queue, cause, nowMs);
        headers.put(HISTORY, TypedValues.of(with(history(message), death)));
        if (cause == Cause.REJECTED) {
            headers.remove(PATH);
        } else {
            headers.put(
                    PATH,
                    TypedValues.of(Stream.concat(cycle(message).stream(), Stream.of(queue))
                            .map(TypedValues::of)
                            .toList()));
        }
        for (String field : List.of(REASON, QUEUE, "exchange")) {
            TypedValue value = Objects.requireNonNull(death.get(field));
            headers.putIfAbsent("x-first-death-" + field, value);
            headers.put("x-last-death-" + field, value);
        }
        if (routingKey != null) {
            headers.remove(RoutingKeys.CC);
            headers.remove(RoutingKeys.BCC);
        }
        return new BrokerMessage(
                exchange,
                routingKey == null ? message.routingKey() : routingKey,
                message.properties().with(MessageProperty.EXPIRATION, null),
                headers,
                message.body());
    }

    private static Map<String, TypedValue> death(BrokerMessage message, String queue, Cause cause, long nowMs) {
        Map<String, TypedValue> death = new LinkedHashMap<>();
        death.put(COUNT, TypedValues.of(1));
        death.put(REASON, reason(cause));
        death.put(QUEUE, TypedValues.of(queue));
        death.put("time", TypedValue.newBuilder().setTimestamp(nowMs / 1000).build());
        death.put("exchange", TypedValues.of(message.exchange()));
        death.put(
                "routing-keys",
                TypedValues.of(keys(RoutingKeys.withoutHidden(message)).stream()
                        .map(TypedValues::of)
                        .toList()));
        String expiration = message.properties().text(MessageProperty.EXPIRATION);
        if (expiration != null) {
            death.put("original-expiration", TypedValues.of(expiration));
        }
        return death;
    }

    /** A record of another protocol can have a header CC that is no list of keys. */
    static List<String> keys(BrokerMessage message) {
        try {
            return RoutingKeys.of(message);
        } catch (Refusal invalid) {
            return List.of(message.routingKey());
        }
    }

    private static TypedValue reason(Cause cause) {
        return TypedValues.of(cause.name().toLowerCase(Locale.ROOT));
    }

    /** A client can send anything in the header. What is no entry is left out. */
    private static List<TypedValue> history(BrokerMessage message) {
        return message.headers().getOrDefault(HISTORY, TypedValues.NULL).getList().getValuesList().stream()
                .filter(TypedValue::hasTable)
                .toList();
    }

    /** A repeated death only counts, and moves its entry to the front. */
    private static List<TypedValue> with(List<TypedValue> history, Map<String, TypedValue> death) {
        List<TypedValue> changed = new ArrayList<>(history);
        Map<String, TypedValue> latest = death;
        for (int i = 0; i < history.size(); i++) {
            TypedValue entry = history.get(i);
            if (field(entry, QUEUE).equals(death.get(QUEUE))
                    && field(entry, REASON).equals(death.get(REASON))) {
                long count = Objects.requireNonNullElse(TypedValues.integer(field(entry, COUNT)), 1L);
                latest = new LinkedHashMap<>(entry.getTable().getFieldsMap());
                latest.put(COUNT, TypedValues.of(count + 1));
                changed.remove(i);
                break;
            }
        }
        changed.add(0, TypedValues.of(latest));
        return changed;
    }

    private static TypedValue field(TypedValue entry, String name) {
        return entry.getTable().getFieldsOrDefault(name, TypedValues.NULL);
    }

    /** The queues that a dead letter has left since a client last published or rejected it. In them, it would circle without end. */
    static Set<String> cycle(BrokerMessage noted) {
        return noted.headers().getOrDefault(PATH, TypedValues.NULL).getList().getValuesList().stream()
                .map(queue -> queue.getText().toStringUtf8())
                .collect(Collectors.toSet());
    }

    /** The message as its consumers get it. */
    static BrokerMessage withoutPath(BrokerMessage message) {
        if (!message.headers().containsKey(PATH)) {
            return message;
        }
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        headers.remove(PATH);
        return message.withHeaders(headers);
    }
}
