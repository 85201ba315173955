package io.holdfast.protocols.rabbitmq.stomp;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.JmsFields;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.node.message.TypedValues;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.TypedValue;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Translates between the headers of STOMP frames, and the properties and headers of messages. */
final class MessageHeaders {
    private static final int SHORT_BYTES_MAX = 255;
    private static final int PRIORITY_MAX = 255;
    private static final String PERSISTENT = "2";
    /** JMS reads it if the message lacks the property. */
    private static final String JMS_MESSAGE_ID = HeaderNames.JMS_ESCAPE_PREFIX + "amqp-message-id";
    /** A smaller value of {@code expires} lies before the year 2001. It is 0 for "never", or a header of the application. */
    private static final long EXPIRES_MS_MIN = 1_000_000_000_000L;

    private static final MessageProperty[] PROPERTIES = MessageProperty.values();
    private static final Map<String, MessageProperty> BY_HEADER = byHeader();
    /** They speak of a frame, not of its message. */
    private static final Set<String> OF_SEND = Set.of("destination", "content-length", "receipt", "transaction");
    /** The node writes them, and no header of a message can replace them, not even for a client that trims names. */
    private static final Set<String> OF_MESSAGE =
            Set.of("destination", "content-length", "subscription", "message-id", "ack", "redelivered", "user-id", "");

    private MessageHeaders() {}

    private static Map<String, MessageProperty> byHeader() {
        Map<String, MessageProperty> properties = new LinkedHashMap<>();
        for (MessageProperty property : PROPERTIES) {
            properties.put(header(property), property);
        }
        properties.remove(header(MessageProperty.CLUSTER_ID));
        return properties;
    }

    private static String header(MessageProperty property) {
        return switch (property) {
            case DELIVERY_MODE -> "persistent";
            case MESSAGE_ID -> "amqp-message-id";
            default -> property.label();
        };
    }

    /** @throws StompError if a header is invalid */
    static BrokerMessage toMessage(StompFrame send, StompDestination destination, long nowMs) {
        MessageProperties.Builder properties = new MessageProperties.Builder();
        Map<String, TypedValue> headers = new LinkedHashMap<>();
        Long ttl = timeToLive(send, nowMs);
        if (ttl != null) {
            properties.set(MessageProperty.EXPIRATION, ttl.toString());
        }
        send.headers().forEach((name, value) -> {
            MessageProperty property = BY_HEADER.get(name);
            if (property != null) {
                set(properties, property, send, value);
            } else if (name.equals(JmsFields.DELAY)) {
                headers.put(
                        BrokerMessage.DELAY, TypedValues.of(Objects.toString(send.number(name, 0, Long.MAX_VALUE))));
            } else if (!OF_SEND.contains(name)) {
                headers.put(checked(name, value), TypedValues.of(value));
            }
        });
        return new BrokerMessage(destination.exchange(), destination.key(), properties.build(), headers, send.body());
    }

    /** Adds what ActiveMQ derives from a frame for clients of JMS. A message of JMS that a client passes on has all that already. */
    static BrokerMessage withJmsFields(BrokerMessage message, StompFrame send, long nowMs) {
        if (send.has(JmsFields.BODY)) {
            return message;
        }
        String type = send.text("amq-msg-type");
        boolean isText = type == null ? !send.has("content-length") : Ascii.equalsIgnoreCase(type, "text");
        Map<String, TypedValue> headers = new LinkedHashMap<>(message.headers());
        headers.put(JmsFields.OF_STOMP, TypedValues.of("1"));
        Random random = ThreadLocalRandom.current();
        headers.put(JMS_MESSAGE_ID, TypedValues.of("ID:" + new UUID(random.nextLong(), random.nextLong())));
        headers.put(JmsFields.BODY, TypedValues.of(isText ? "text" : "bytes"));
        headers.put(
                HeaderNames.JMS_TIMESTAMP,
                TypedValues.of(Objects.requireNonNullElse(send.text("timestamp"), Long.toString(nowMs))));
        Long ttl = timeToLive(send, nowMs);
        if (ttl != null) {
            headers.put(HeaderNames.JMS_EXPIRATION, TypedValues.of(nowMs + ttl));
        }
        return message.withHeaders(headers);
    }

    /** From ActiveMQ's header, which has a point in time. */
    private static @Nullable Long timeToLive(StompFrame send, long nowMs) {
        ByteString header = send.headers().get("expires");
        Long expires = header == null ? null : Longs.tryParse(header.toStringUtf8());
        return expires == null || expires < EXPIRES_MS_MIN
                ? null
                : Math.min(Math.max(0, expires - nowMs), QueueSettings.MILLIS_MAX);
    }

    private static void set(
            MessageProperties.Builder properties, MessageProperty property, StompFrame send, ByteString value) {
        String name = header(property);
        if (value.size() > SHORT_BYTES_MAX) {
            throw StompError.invalidHeader(name, "it may have " + SHORT_BYTES_MAX + " bytes");
        }
        switch (property) {
            case DELIVERY_MODE -> {
                if (Ascii.equalsIgnoreCase(value.toStringUtf8(), "true")) {
                    properties.set(property, PERSISTENT);
                }
            }
            case PRIORITY -> properties.set(property, Objects.toString(send.number(name, 0, PRIORITY_MAX)));
            case TIMESTAMP -> properties.set(property, Objects.toString(send.number(name, 0, Long.MAX_VALUE)));
            default -> properties.set(property, value);
        }
    }

    private static String checked(String name, ByteString value) {
        if (name.equals("message-id")) {
            throw StompError.of("Invalid header", "'message-id' is not allowed on 'SEND'. Use 'amqp-message-id'.");
        }
        if (JmsFields.asksForSchedule(name, TypedValues.of(value))) {
            throw StompError.invalidHeader(name, "use only " + JmsFields.DELAY);
        }
        if (Utf8.encodedLength(name) > SHORT_BYTES_MAX) {
            throw StompError.invalidHeader(name, "its name may have " + SHORT_BYTES_MAX + " bytes");
        }
        return name;
    }

    /** Adds the properties and the headers. A property replaces a header with the same name. */
    static void write(BrokerMessage message, StompFrameWriter frame) {
        MessageProperties properties = message.properties();
        BY_HEADER.forEach((name, property) -> {
            ByteString value = properties.bytes(property);
            if (value == null) {
                return;
            }
            switch (property) {
                case DELIVERY_MODE -> frame.header(name, Boolean.toString(PERSISTENT.equals(value.toStringUtf8())));
                case REPLY_TO -> frame.header(name, StompDestination.ofReplyAddress(value.toStringUtf8()));
                default -> frame.header(name, value);
            }
        });
        JmsFields.shownToOthers(message.headers()).forEach((name, value) -> {
            MessageProperty property = BY_HEADER.get(name);
            if (OF_MESSAGE.contains(name.strip()) || (property != null && properties.bytes(property) != null)) {
                return;
            }
            if (value.hasText()) {
                frame.header(name, value.getText());
            } else {
                frame.header(name, TypedValues.describe(value));
            }
        });
    }
}
