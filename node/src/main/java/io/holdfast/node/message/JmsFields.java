package io.holdfast.node.message;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.TypedValue;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The header fields of JMS that queues and selectors read in a message of any protocol. See docs/formats/messages.md. */
public final class JmsFields {
    /** Begins the names of the headers that are no properties of the application. */
    public static final String PREFIX = "x-jms-";

    public static final String BODY = PREFIX + "body";
    /** In a dead letter, the address of its former destination. */
    public static final String ORIGIN = PREFIX + "original-destination";
    /** Marks a message of STOMP. Its headers with the prefix are only for clients of JMS. */
    public static final String OF_STOMP = PREFIX + "stomp";

    /** ActiveMQ's property for a delay in milliseconds. */
    public static final String DELAY = "AMQ_SCHEDULED_DELAY";

    // The beginnings of addresses. Any other address is the name of a queue.
    public static final String QUEUE = "/queue/";
    public static final String TOPIC = "/topic/";
    public static final String TEMPORARY = "jms-temp-";
    public static final String TEMPORARY_QUEUE = TEMPORARY + "queue:";
    public static final String TEMPORARY_TOPIC = TEMPORARY + "topic:";

    private static final Map<String, String> SCHEMES = Map.of(
            QUEUE, "queue://", TOPIC, "topic://", TEMPORARY_QUEUE, "temp-queue://", TEMPORARY_TOPIC, "temp-topic://");

    private JmsFields() {}

    /** Whether a property asks ActiveMQ's scheduler for more than a {@link #DELAY}. No queue can obey it. */
    public static boolean asksForSchedule(String name, TypedValue value) {
        return (name.equals("AMQ_SCHEDULED_CRON") || name.equals("AMQ_SCHEDULED_REPEAT"))
                && !Set.of("", "0").contains(TypedValues.describe(value));
    }

    public static boolean isPersistent(BrokerMessage message) {
        String mode = message.properties().text(MessageProperty.DELIVERY_MODE);
        return mode == null ? !message.headers().containsKey(OF_STOMP) : !mode.equals("1");
    }

    /** False for a message without a delivery mode, such as one of NATS or MQTT. */
    static boolean isMarkedPersistent(BrokerMessage message) {
        return "2".equals(message.properties().text(MessageProperty.DELIVERY_MODE));
    }

    /** 0 for never, as for a dead letter. */
    public static long expirationMs(BrokerMessage message) {
        TypedValue time = message.headers().get(HeaderNames.JMS_EXPIRATION);
        return time == null || message.properties().bytes(MessageProperty.EXPIRATION) == null
                ? 0
                : Objects.requireNonNullElse(Longs.tryParse(TypedValues.describe(time)), 0L);
    }

    /** The headers that clients of STOMP and AMQP 0.9.1 get. */
    public static Map<String, TypedValue> shownToOthers(Map<String, TypedValue> headers) {
        return headers.containsKey(OF_STOMP) ? Maps.filterKeys(headers, name -> !name.startsWith(PREFIX)) : headers;
    }

    /** The address to which the message was first sent. */
    static String destination(BrokerMessage message) {
        TypedValue origin = message.headers().get(ORIGIN);
        if (origin != null) {
            return TypedValues.describe(origin);
        }
        String key = message.routingKey();
        return key.startsWith(TEMPORARY) ? key : (message.exchange().isEmpty() ? QUEUE : TOPIC) + key;
    }

    /** An address as the selectors of ActiveMQ see it, such as {@code queue://orders}. */
    static @Nullable String qualified(@Nullable String address) {
        return address == null
                ? null
                : SCHEMES.entrySet().stream()
                        .filter(scheme -> address.startsWith(scheme.getKey()))
                        .map(scheme -> scheme.getValue()
                                + address.substring(scheme.getKey().length()))
                        .findAny()
                        .orElse("queue://" + address);
    }
}
